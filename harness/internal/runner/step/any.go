package step

import (
	"context"
	"slices"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Any is the check for a run with several valid outcomes. For example, if a payment races with a cancellation, the
// order may end up paid or cancelled. It reports the first check that passes, or all checks if none does.
type Any struct {
	At yaml.Position `key:"-"`
	Of []Check       `key:"of,required" doc:"The checks. One of them must pass."`
}

// Doc returns the step's description for the language reference.
func (*Any) Doc() string {
	return "Pass if one of several checks passes, as after a race with two valid outcomes."
}

// Plan validates each alternative check.
func (s *Any) Plan(p *scenario.Plan) {
	if len(s.Of) < 2 && p.Decoded {
		p.Problemf(s.At, "any is for two or more checks: use check for one")
	}
	for i := range s.Of {
		s.Of[i].Plan(p)
	}
}

// Do runs the checks in order, until one passes.
func (s *Any) Do(ctx context.Context, fx *fixture.Fixture) (failed []report.Entry, _ error) {
	for i := range s.Of {
		entries, err := s.Of[i].Do(ctx, fx)
		if err != nil ||
			!slices.ContainsFunc(entries, func(e report.Entry) bool { return e.Line.Verdict != check.Pass }) {
			return entries, err
		}
		failed = append(failed, entries...)
	}
	return failed, nil
}

// ChecksIn returns the checks among some steps, with the alternatives of `any`.
func ChecksIn(steps []scenario.Step) (checks []*Check) {
	for _, each := range steps {
		switch action := each.Action.(type) {
		case *Check:
			checks = append(checks, action)
		case *Any:
			for i := range action.Of {
				checks = append(checks, &action.Of[i])
			}
		}
	}
	return checks
}

// WithoutKnown returns a copy of some steps whose checks have no known failures.
func WithoutKnown(steps []scenario.Step) (copies []scenario.Step) {
	for _, each := range steps {
		each = each.Clone()
		if alternatives, isAny := each.Action.(*Any); isAny {
			alternatives.Of = slices.Clone(alternatives.Of)
		}
		copies = append(copies, each)
	}
	for _, c := range ChecksIn(copies) {
		c.Known = nil
	}
	return copies
}
