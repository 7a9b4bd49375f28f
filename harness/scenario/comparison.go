package scenario

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/scenario/yaml"
)

// Subject selects the data that a check reads, such as a query result or a file.
type Subject struct {
	Fact     yaml.Text `key:"fact" one:"subject" min:"1" doc:"A fact of the system."`
	Journal  yaml.Text `key:"journal" one:"subject" min:"1" doc:"The calls that a fake received, such as stripe or stripe.pay."`
	Effects  yaml.Text `key:"effects" one:"subject" min:"1" doc:"What the run has added or changed in a table, a key or at a call, as it is now: main.orders, redis.balances[ann], stripe.pay. In a key's name, # stands for an id."`
	Requests yaml.Text `key:"requests" one:"subject" min:"1" doc:"A worker's HTTP requests to other programs. Columns: request, outcome (acknowledged, refused or unanswered), and errors (how often it got a 5xx)."`
	Worker   Names     `key:"worker" one:"subject" doc:"A worker."`
	File     yaml.Text `key:"file" one:"subject" min:"1" doc:"A file as the run's workers see it. A relative path is looked up in ${scratch}, beside system.yaml, and then in the programs' working directories."`
	Field    string    `key:"field" doc:"The column to compare. Default: the only one."`
	// With filters Effects or Requests by field values.
	With yaml.Map[string] `key:"with" doc:"Only the effects with these values, as texts. a.b is a nested field, an empty text is no value, and * stands for any text. With requests: only those with such a successful response; (route) is the method and path."`
	// Expired applies only to Effects.
	Expired bool   `key:"expired" doc:"With effects: also count the rows that were deleted a minute or more after their last change."`
	Sum     string `key:"sum" doc:"With effects: compare only the sum of this column, as one row with one text."`
}

// Comparison is what the subject must be. It has exactly one of these keys, with two exceptions: `event` must come with
// `count`, and `line` may come with `count`.
type Comparison struct {
	Rows           *yaml.Value           `key:"rows" doc:"All rows, each a list of values or a mapping of columns."`
	Row            *yaml.Map[yaml.Value] `key:"row" doc:"The only row: a mapping of columns to values."`
	Column         *[]yaml.Value         `key:"column" doc:"The values of one column, in order."`
	Set            *[]yaml.Value         `key:"set" doc:"The values of one column, in any order."`
	Count          *Count                `key:"count" doc:"The number of rows, or a journal's counts: {effects: 1}. Bounds are {min: 1, max: 2}."`
	Matches        *string               `key:"matches" min:"1" doc:"Regular expression (RE2) for each value of a column."`
	UnchangedSince yaml.Text             `key:"unchanged_since" doc:"Must be the same as at the earlier check with as: NAME."`
	ChangedSince   yaml.Text             `key:"changed_since" doc:"Must have changed since the earlier check with as: NAME."`
	Ended          *Ended                `key:"ended" doc:"How a worker ended."`
	Event          yaml.Text             `key:"event" doc:"An event of the worker. count says how often."`
	Line           *string               `key:"line" min:"1" doc:"Part of a line that the worker printed."`
}

// Ended is how a worker ended: by a signal, with an exit status, or in any way.
type Ended struct {
	At     yaml.Position `key:"-"`
	Signal string        `key:"signal" one:"end" min:"1" doc:"Name of the signal, such as KILL."`
	Exit   *int          `key:"exit" one:"end" min:"0" max:"255" doc:"Exit status."`
	Any    bool          `key:"any" one:"end" doc:"Accept any exit status or signal."`
}

// kind names the subject in messages. It is empty if the subject is missing, which the decoder reports.
func (s *Subject) kind() string {
	switch {
	case s.Fact.Value != "":
		return "a fact"
	case s.Journal.Value != "":
		return "a journal"
	case s.Effects.Value != "":
		return "effects"
	case s.Requests.Value != "":
		return "requests"
	case len(s.Worker) > 0:
		return "a worker"
	case s.File.Value != "":
		return "a file"
	}
	return ""
}

// kinds returns the keys that are given, sorted.
func (c *Comparison) kinds() []string {
	given := map[string]bool{
		"changed_since":   c.ChangedSince.Value != "",
		"column":          c.Column != nil,
		"count":           c.Count != nil,
		"ended":           c.Ended != nil,
		"event":           c.Event.Value != "",
		"line":            c.Line != nil,
		"matches":         c.Matches != nil,
		"row":             c.Row != nil,
		"rows":            c.Rows != nil,
		"set":             c.Set != nil,
		"unchanged_since": c.UnchangedSince.Value != "",
	}
	maps.DeleteFunc(given, func(_ string, isGiven bool) bool { return !isGiven })
	return slices.Sorted(maps.Keys(given))
}

// comparisonsFor lists the comparisons for a worker, or for any other subject, in messages.
func comparisonsFor(worker bool) string {
	if worker {
		return "ended, event with count, line (also with count)"
	}
	return "changed_since, column, count, matches, row, rows, set, unchanged_since"
}

// ValidateComparison reports the errors of a subject and its comparison.
func (p *Plan) ValidateComparison(at yaml.Position, subject *Subject, comparison *Comparison) {
	validateSubject(p, at, subject)
	p.validateExpected(at, subject, comparison)
}

// validateExpected reports the errors of a comparison.
func (p *Plan) validateExpected(at yaml.Position, subject *Subject, comparison *Comparison) {
	kinds := comparison.kinds()
	isWorker := len(subject.Worker) > 0
	countsForWorker := isWorker && len(kinds) == 2 && kinds[0] == "count" && (kinds[1] == "event" || kinds[1] == "line")
	switch {
	case len(kinds) == 0:
		p.Problemf(at, "nothing is compared: give one of %s", comparisonsFor(isWorker))
		return
	case slices.Equal(kinds, []string{"event"}):
		p.Problemf(at, "event needs count: how often the event must occur")
		return
	case len(kinds) > 1 && !countsForWorker:
		p.Problemf(at, "more than one comparison (%s): write one check for each", strings.Join(kinds, ", "))
		return
	}
	needsWorker := comparison.Ended != nil || comparison.Event.Value != "" || comparison.Line != nil
	if kind := subject.kind(); kind != "" && isWorker != needsWorker {
		p.Problemf(at, "%s can't be compared by %s: give one of %s", kind, kinds[0], comparisonsFor(isWorker))
	}
	if comparison.Line != nil && !comparison.AllowsZero() {
		p.ExpectOutput(subject.Worker)
	}
	if comparison.Matches != nil {
		if _, err := regexp.Compile(*comparison.Matches); err != nil {
			p.Problemf(at, "matches is not a regular expression: %v", err)
		}
	}
	if comparison.Ended != nil {
		validateEnded(p, comparison.Ended)
		for _, name := range subject.Worker {
			if worker := p.Worker(name.Value); worker != nil {
				worker.ExitChecked = true
			}
		}
	}
	if comparison.Count != nil && comparison.Count.ByName != nil && subject.Journal.Value == "" {
		p.Problemf(at, "count of %s is a number; only a journal has counts by name", subject.kind())
	}
	if comparison.Rows != nil {
		validateRows(p, comparison.Rows)
	}
	p.ValidateEvent(comparison.Event)
	for _, earlier := range []yaml.Text{comparison.UnchangedSince, comparison.ChangedSince} {
		if earlier.Value != "" {
			validateEarlierCheck(p, earlier)
		}
	}
}

func validateSubject(p *Plan, at yaml.Position, subject *Subject) {
	if subject.Fact.Value != "" {
		p.ValidateFact(subject.Fact)
	}
	if subject.Journal.Value != "" {
		p.problems.mustBeOneOf("service",
			subject.Journal, slices.Concat(yaml.Names(p.System.Services), p.System.CallNames()))
	}
	if subject.Requests.Value != "" {
		p.startedWorker(subject.Requests)
	}
	if subject.Effects.Value != "" {
		validateEffects(p, subject.Effects)
	} else if len(subject.With.Entries) > 0 && subject.Requests.Value == "" {
		p.Problemf(subject.With.At, "with is for effects and requests: leave it out")
	} else if subject.Expired {
		p.Problemf(at, "expired is for effects: leave it out")
	} else if subject.Sum != "" {
		p.Problemf(at, "sum is for effects: leave it out")
	}
	for _, name := range subject.Worker {
		p.startedWorker(name)
	}
	if len(Placeholders(subject.File.Value)) > 0 {
		p.Problemf(subject.File.At, "give the file's path without placeholders, as in report.txt: "+
			"it is looked up in ${scratch}, and then in the system's folder")
	}
}

// validateEffects reports effects of a store or a call that the system does not have.
func validateEffects(p *Plan, name yaml.Text) {
	place, object, _ := strings.Cut(name.Value, ".")
	if _, isService := yaml.Get(p.System.Services, place); isService {
		p.problems.mustBeOneOf("call", name, p.System.CallNames())
		return
	}
	p.result.readsEffects = true
	if _, isStore := p.System.StoreOf(yaml.Text{Value: place}); !isStore || place == "" || object == "" {
		p.Problemf(name.At, "%q is neither a call nor in a store: write SERVICE.CALL, DATABASE.TABLE or redis.KEY",
			name.Value)
	}
}

// validateRows reports a value that is not a list of rows.
func validateRows(p *Plan, rows *yaml.Value) {
	list, isList := rows.Data.([]yaml.Value)
	if !isList {
		p.Problemf(rows.At, "rows: expected a list of rows, got %s", rows)
	}
	for _, row := range list {
		switch row.Data.(type) {
		case []yaml.Value, yaml.Map[yaml.Value]:
		default:
			p.Problemf(row.At, "%s is not a row: write a list of its values, or {column: value}", row)
		}
	}
}

// validateEarlierCheck reports a name that no earlier check has.
func validateEarlierCheck(p *Plan, name yaml.Text) {
	if !p.namedChecks[name.Value] {
		p.Problemf(name.At, "%s (given by as: in an earlier check)",
			yaml.Unknown("check", name.Value, slices.Sorted(maps.Keys(p.namedChecks))))
	}
}

// validateEnded reports an end that no process can have, such as a misspelt signal.
func validateEnded(p *Plan, ended *Ended) {
	_, err := strconv.Atoi(ended.Signal)
	if ended.Signal != "" && err != nil {
		p.validateSignalName(ended.At, ended.Signal)
	}
}

// JournalCounts returns the names of the counters in a fake's call log, in display order.
func JournalCounts() []string {
	return []string{"requests", "acceptances", "effects", "conflicts", "reads", "strays", "violations"}
}

// Amount is an inclusive range for an expected count. In YAML it is a number, or bounds such as {min: 1}.
type Amount struct {
	Min int64
	Max *int64 // nil for no limit
}

// amountBounds is an amount in the form of a mapping.
type amountBounds struct {
	Min *int64 `key:"min" min:"0" doc:"The least number."`
	Max *int64 `key:"max" min:"0" doc:"The greatest number."`
}

// DecodeStrict decodes a number or bounds.
func (a *Amount) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	if node.Kind != yaml.MappingNode {
		a.Max = new(int64)
		dec.Decode(node, a.Max)
		a.Min = *a.Max
		return
	}
	var bounds amountBounds
	if dec.Decode(node, &bounds) && bounds == (amountBounds{}) {
		dec.Problem(node, "give min, max or both")
	}
	if a.Max = bounds.Max; bounds.Min != nil {
		a.Min = *bounds.Min
	}
}

// Encoded returns the YAML form: a number or bounds.
func (a Amount) Encoded() any {
	if a.Max != nil && *a.Max == a.Min {
		return a.Min
	}
	return amountBounds{&a.Min, a.Max}
}

// StrictSchema returns the JSON Schema for a number or bounds.
func (Amount) StrictSchema(g *yaml.Generator) map[string]any {
	return map[string]any{"oneOf": []any{g.SchemaOf(int64(0)), g.SchemaOf(amountBounds{})}}
}

// Count is the expected number of rows, or the expected counters of a fake's call log.
type Count struct {
	Amount
	ByName *yaml.Map[Amount] // by the names of a journal's counts; nil for the number of rows
}

// DecodeStrict decodes an amount, or a mapping such as {effects: 1}.
func (c *Count) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	if node.Kind != yaml.MappingNode || len(node.Content) == 0 ||
		slices.Contains([]string{"min", "max"}, node.Content[0].Value) {
		dec.Decode(node, &c.Amount)
		return
	}
	c.ByName = &yaml.Map[Amount]{}
	dec.Decode(node, c.ByName)
	for i := 0; i < len(node.Content); i += 2 {
		if name := node.Content[i].Value; !slices.Contains(JournalCounts(), name) {
			dec.Problem(node.Content[i], "%s", yaml.Unknown("count of a journal", name, JournalCounts()))
		}
	}
}

// Encoded returns the YAML form: an amount, or a mapping of amounts.
func (c Count) Encoded() any {
	if c.ByName != nil {
		return c.ByName
	}
	return c.Amount
}

// StrictSchema returns the JSON Schema for an amount, or a mapping of amounts.
func (Count) StrictSchema(g *yaml.Generator) map[string]any {
	return map[string]any{"anyOf": []any{g.SchemaOf(Amount{}), map[string]any{
		"type": "object", "minProperties": 1, "propertyNames": map[string]any{"enum": JournalCounts()},
		"additionalProperties": g.SchemaOf(Amount{}),
	}}}
}

// AllowsZero reports whether the comparison has a count that allows 0.
func (c *Comparison) AllowsZero() bool {
	return c.Count != nil && c.Count.ByName == nil && c.Count.Min == 0
}
