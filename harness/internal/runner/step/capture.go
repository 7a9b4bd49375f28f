package step

import (
	"context"
	"encoding/json"
	"fmt"
	"html"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Capture is the step that takes a value from a call that a program has made, such as the link in an email. It waits
// for such a call. If a fault has caused several, the last one counts, as it would for the recipient.
type Capture struct {
	At    yaml.Position `key:"-"`
	As    yaml.Text     `key:"as,required" doc:"The name, for ${captured.NAME}."`
	From  yaml.Text     `key:"from,required" doc:"The call, such as smtp.send."`
	With  string        `key:"with" doc:"A text that one of the call's fields must contain, such as the recipient."`
	Regex yaml.Text     `key:"regex,required" doc:"A regular expression (RE2) to find in its fields. The value is its first group, or else the whole match."`
}

// Traits returns the step's properties.
func (*Capture) Traits() scenario.Traits { return scenario.NeedsProgress }

// Doc returns the step's description for the language reference.
func (*Capture) Doc() string {
	return "Wait for an email or another call, and take a value from it for later steps and checks."
}

// Plan checks the call and the expression.
func (s *Capture) Plan(p *scenario.Plan) {
	if _, found := p.System.Call(s.From.Value); !found {
		p.Problemf(s.From.At, "%s", yaml.Unknown("call", s.From.Value, p.System.CallNames()))
	}
	validateRegex(p, s.Regex)
	p.MarkCaptured(s.As.At, s.As.Value)
}

func validateRegex(p *scenario.Plan, expression yaml.Text) {
	if _, err := regexp.Compile(expression.Value); err != nil {
		p.Problemf(expression.At, "%v", err)
	}
}

// Do waits for the call, and stores the value.
func (s *Capture) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	expression, err := regexp.Compile(s.Regex.Value)
	if err != nil { // a captured value has made it invalid
		return nil, fixture.Inconclusive{Reason: "capture: " + err.Error()}
	}
	err = fx.Time.Poll(ctx, 0, func(context.Context) (bool, error) {
		_, isFound := s.find(expression, fx.History())
		return isFound, nil
	})
	if err != nil {
		const format = "capture: none of the %d calls of %s matches %s: %v"
		calls := fx.History().Calls(s.From.Value)
		problem := fixture.Inconclusive{Reason: fmt.Sprintf(format, len(calls), s.From.Value, s.Regex.Value, err)}
		if len(calls) > 0 {
			problem.Hints = []string{"the last one has: " + check.Shorten(strconv.Quote(fieldsOf(calls[len(calls)-1])))}
		}
		return nil, problem
	}
	if fx.Supervisor.HasBegun() { // a retry may be about to send another one
		if err := fx.AwaitQuiescence(ctx, nil, 0); err != nil {
			return nil, err
		}
	}
	fx.Captured[s.As.Value], _ = s.find(expression, fx.History())
	return nil, nil
}

func (s *Capture) find(expression *regexp.Regexp, h history.History) (string, bool) {
	for _, op := range slices.Backward(h.Calls(s.From.Value)) {
		text := fieldsOf(op)
		if value, isFound := firstMatch(expression, text); isFound && op.Call.Accepted && strings.Contains(text, s.With) {
			return value, true
		}
	}
	return "", false
}

// fieldsOf returns the values of a call's fields, one on each line.
func fieldsOf(call *history.Operation) string {
	values := call.CallValues()
	var texts []string
	for _, name := range slices.Sorted(maps.Keys(values)) {
		texts = append(texts, values[name])
	}
	return strings.Join(texts, "\n")
}

// characterReference matches a character reference of HTML. html.UnescapeString alone would also replace the &copy of a
// URL.
var characterReference = regexp.MustCompile(`&#?\w+;`)

// firstMatch returns the expression's first group, or else the whole match, as a browser would read it from HTML.
func firstMatch(expression *regexp.Regexp, text string) (string, bool) {
	match := expression.FindStringSubmatch(text)
	if match == nil {
		return "", false
	}
	return characterReference.ReplaceAllStringFunc(match[min(1, len(match)-1)], html.UnescapeString), true
}

// Source says where a value is in a response.
type Source struct {
	At     yaml.Position `key:"-"`
	JSON   string        `key:"json" one:"source" min:"1" doc:"The path of a field in the body, such as order.id or items.0.sku."`
	Header string        `key:"header" one:"source" min:"1" doc:"A header, such as Location."`
	Regex  yaml.Text     `key:"regex" one:"source" min:"1" doc:"A regular expression (RE2) to find in the body. The value is its first group, or else the whole match."`
}

// valueIn returns the value, as scenario.Captured has it, or false if the response lacks it.
func (s Source) valueIn(reply fixture.Reply) (any, bool) {
	switch {
	case s.Header != "":
		value := reply.Header().Get(s.Header)
		return value, value != ""
	case s.Regex.Value != "":
		expression, err := regexp.Compile(s.Regex.Value)
		if err != nil {
			return nil, false
		}
		return firstMatch(expression, reply.Body)
	}
	decoder := json.NewDecoder(strings.NewReader(reply.Body))
	decoder.UseNumber()
	var value any
	if decoder.Decode(&value) != nil {
		return nil, false
	}
	for _, name := range strings.FieldsFunc(strings.TrimPrefix(s.JSON, "$"), func(r rune) bool { return strings.ContainsRune(".[]", r) }) {
		object, _ := value.(map[string]any)
		list, _ := value.([]any)
		if index, err := strconv.Atoi(name); err == nil && index >= 0 && index < len(list) {
			value = list[index]
		} else {
			value = object[name]
		}
	}
	switch value.(type) {
	case string, json.Number, bool:
		return value, true
	}
	return nil, false
}

// captureFrom stores the values of a `send` step. It returns an error if the response lacks one, unless it is a refusal
// that the step allows as one of several outcomes, as for the loser of a race.
func (s *Send) captureFrom(fx *fixture.Fixture, reply fixture.Reply) error {
	isSuccess := scenario.IsSuccess(reply.Status)
	for _, each := range s.Capture.Entries {
		switch value, isFound := each.Value.valueIn(reply); {
		case isFound:
			fx.Captured[each.Name] = value
		case isSuccess && fx.Supervisor.HasBegun():
			// Skipping the steps and checks that need the value would hide that the client was misled.
			const format = "after the fault, %s got %d, but no value for %s: %s"
			return fmt.Errorf(format, s.StoryText(), reply.Status, each.Name, check.Shorten(reply.Body))
		case isSuccess || len(s.Status) <= 1:
			return fixture.Inconclusive{
				Reason: fmt.Sprintf("the response to %s has no value for %s", s.StoryText(), each.Name),
				Hints:  []string{fmt.Sprint(reply.Status, " ", check.Shorten(reply.Body))},
			}
		}
	}
	return nil
}

// forgetCaptures removes the values that a step is going to capture, so that none is stale if the step fails.
func forgetCaptures(fx *fixture.Fixture, action scenario.Action) {
	switch action := action.(type) {
	case *Capture:
		delete(fx.Captured, action.As.Value)
	case *Send:
		for _, name := range yaml.Names(action.Capture) {
			delete(fx.Captured, name)
		}
	}
}

// withCaptures returns an action with the captured values in place. The error is Inconclusive if one is missing, as
// after a fault that has kept its response from coming.
func withCaptures[T scenario.Action](fx *fixture.Fixture, action T) (T, error) {
	if !fx.Scenario().Captures() {
		return action, nil
	}
	expanded, missing := fx.Captured.Into(action)
	if len(missing) > 0 {
		return action, fixture.Inconclusive{Reason: "the value " + missing[0] + " was not captured"}
	}
	return expanded.(T), nil
}

// withoutValue returns the line of a check that lacks a captured value after a fault. A correct server answers the
// retries of a request once a transient fault has ended, so the check fails if one has not. Otherwise the fault may
// rightly have prevented the work, and the check does not apply.
func withoutValue(fx *fixture.Fixture, title string, missing error) check.Line {
	isNamed := func(f scenario.InjectedFault) bool { return !faultkind.IsTransient(f.Kind) }
	sent := fx.FailedRequest()
	if sent == "" || slices.ContainsFunc(fx.Scenario().InjectedFaults(), isNamed) {
		return check.Line{Verdict: check.Pass, Title: title, Vacuous: missing.Error()}
	}
	return check.Line{
		Verdict: check.Fail, Title: title, Expected: "a captured value", Actual: sent, Value: sent,
		Why:     missing.Error() + ". If that is a correct response after all retries, add it to the `status` of the send",
		IsFinal: true,
	}
}
