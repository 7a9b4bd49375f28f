package step

import (
	"context"

	"lostreply/harness/history"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Mark is the step that labels a point in the run, so that a breakpoint can count events from there. For example, with
// a mark between an order and its payment, a breakpoint at the payment's first commit does not depend on how many
// commits the order needs.
type Mark struct {
	As yaml.Text `key:"as,required" doc:"Its name, for since in a breakpoint."`
}

// Traits returns the step's properties.
func (*Mark) Traits() scenario.Traits { return scenario.Passive }

// Doc returns the step's description for the language reference.
func (*Mark) Doc() string { return "Name this moment, so that a breakpoint can count from here." }

// StoryText returns the mark's name: see history.History.Marked.
func (s *Mark) StoryText() string { return s.As.Value }

// Plan registers the mark's name.
func (s *Mark) Plan(p *scenario.Plan) {
	p.AddMark(s.As.Value)
	if p.Worker(s.As.Value) != nil {
		p.Problemf(s.As.At, "%s is a worker: give the %s another name", s.As.Value, history.MarkStep)
	}
}

// Do starts counting events for the breakpoints that refer to this mark.
func (s *Mark) Do(_ context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	fx.Faults.Mark(s.As.Value)
	for _, name := range yaml.Names(fx.System().Services) {
		fx.Service(name).ForgetWebhooks()
	}
	return nil, nil
}
