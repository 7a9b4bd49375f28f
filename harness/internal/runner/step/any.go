package step

import (
	"context"
	"fmt"
	"slices"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Any is the check for a run with several valid outcomes. For example, if a payment races with a cancellation, the
// order is paid and charged, or cancelled and not charged. All checks of one outcome must hold, so that half of each
// does not pass.
type Any struct {
	At       yaml.Position     `key:"-"`
	Outcomes yaml.Map[[]Check] `key:"-"`
}

// Traits returns the step's properties.
func (*Any) Traits() scenario.Traits {
	return scenario.Reports | scenario.Passive | scenario.NeedsProgress | scenario.Untraced
}

// Doc returns the step's description for the language reference.
func (*Any) Doc() string {
	return "Pass if all checks of one outcome pass. It maps the name of each outcome to a list of the keys of `check`. " +
		"If none holds, it reports the outcome that passes the most checks from its top, so put first what tells them apart."
}

// DecodeStrict decodes the outcomes.
func (s *Any) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	s.At = dec.PositionOf(node)
	dec.Decode(node, &s.Outcomes)
}

// Encoded returns the YAML form: the outcomes alone.
func (s Any) Encoded() any { return s.Outcomes }

// StrictSchema returns the JSON Schema for a mapping of lists of checks.
func (Any) StrictSchema(g *yaml.Generator) map[string]any { return g.SchemaOf(yaml.Map[[]Check]{}) }

// Plan validates the checks of each outcome.
func (s *Any) Plan(p *scenario.Plan) {
	if len(s.Outcomes.Entries) < 2 && p.Decoded {
		p.Problemf(s.At, "any is for two or more outcomes, as in {paid: [CHECK, CHECK], cancelled: [CHECK]}: use check for one")
	}
	for _, outcome := range s.Outcomes.Entries {
		if len(outcome.Value) == 0 && p.Decoded {
			p.Problemf(outcome.At, "the outcome %s has no check, so it would always hold: add one", outcome.Name)
		}
		for i := range outcome.Value {
			outcome.Value[i].Plan(p)
		}
	}
}

// Do evaluates the outcomes in order, and returns the lines of the first that holds, or else of the closest one.
func (s *Any) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	var all [][]report.Entry
	canJudge := func(outcome yaml.Entry[[]Check]) bool { return lacksValue(fx, outcome.Value) == nil }
	hasJudgeable := slices.ContainsFunc(s.Outcomes.Entries, canJudge)
	var unjudged []string
	for _, outcome := range s.Outcomes.Entries {
		// Its check would not apply, and so let the outcome hold in place of those that can be checked.
		if err := lacksValue(fx, outcome.Value); err != nil && hasJudgeable && fx.Supervisor.HasBegun() {
			unjudged = append(unjudged, fmt.Sprintf("the outcome %s can't hold, as %v", outcome.Name, err))
			continue
		}
		var entries []report.Entry
		for i := range outcome.Value {
			own, err := outcome.Value[i].Do(ctx, fx)
			if err != nil {
				return nil, err
			}
			if at := firstUnpassed(own); at >= 0 {
				own[at].Step = fx.Scenario().StepText(outcome.Value[i].At)
			}
			entries = append(entries, own...)
		}
		for i := range entries {
			line := &entries[i].Line
			line.Title, line.Outcome = outcome.Name+": "+line.Title, outcome.Name
		}
		if firstUnpassed(entries) < 0 {
			return entries, nil
		}
		all = append(all, entries)
	}
	chosen := closestOutcome(all)
	failed := &all[chosen][firstUnpassed(all[chosen])]
	for i, other := range all {
		if i != chosen {
			failed.Context = append(failed.Context, "another outcome fails too, at "+other[firstUnpassed(other)].Line.Title)
		}
	}
	failed.Context = append(failed.Context, unjudged...)
	// Only an error that a client was left with can be what keeps a valid final state from fitting its outcome.
	isOfResponses := slices.ContainsFunc(all, failsOnlyInResponses) && hasUnacknowledged(fx.History())
	for i := range all[chosen] {
		all[chosen][i].Line.IsOfResponses = isOfResponses
	}
	return all[chosen], nil
}

// lacksValue returns an error if one of the checks needs a value that has not been captured.
func lacksValue(fx *fixture.Fixture, checks []Check) error {
	for i := range checks {
		if _, err := withCaptures(fx, &checks[i]); err != nil {
			return err
		}
	}
	return nil
}

func hasUnacknowledged(h history.History) bool {
	requests := h.ClientRequests(func(history.WorkerID) bool { return true })
	return slices.ContainsFunc(requests, func(r history.ClientRequest) bool { return r.Outcome() != history.Acknowledged })
}

func failsOnlyInResponses(entries []report.Entry) bool {
	return !slices.ContainsFunc(entries, func(e report.Entry) bool {
		return e.Line.Verdict != check.Pass && !e.Line.IsOfResponses
	})
}

func firstUnpassed(entries []report.Entry) int {
	return slices.IndexFunc(entries, func(e report.Entry) bool { return e.Line.Verdict != check.Pass })
}

// closestOutcome returns the index of the outcome to report if none holds. One that is only inconclusive may hold, so
// the run has not failed.
func closestOutcome(all [][]report.Entry) (closest int) {
	for i, entries := range all {
		if !slices.ContainsFunc(entries, func(e report.Entry) bool { return e.Line.Verdict == check.Fail }) {
			return i
		}
		if firstUnpassed(entries) > firstUnpassed(all[closest]) {
			closest = i
		}
	}
	return closest
}

// outcomesOf returns the lists of checks of which one must hold for a step to pass. It is empty for a step that checks
// nothing.
func outcomesOf(s scenario.Step) (outcomes [][]*Check) {
	switch action := s.Action.(type) {
	case *Check:
		return [][]*Check{{action}}
	case *Any:
		for _, outcome := range action.Outcomes.Entries {
			var checks []*Check
			for i := range outcome.Value {
				checks = append(checks, &outcome.Value[i])
			}
			outcomes = append(outcomes, checks)
		}
	}
	return outcomes
}

// ChecksIn returns the checks among some steps, with those in the outcomes of `any`.
func ChecksIn(steps []scenario.Step) (checks []*Check) {
	for _, each := range steps {
		checks = append(checks, slices.Concat(outcomesOf(each)...)...)
	}
	return checks
}
