package step

import (
	"context"
	"errors"

	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Concurrently is the step of a search that races two inputs: a request, a command, SQL, an action at Stripe, or the
// timers that fire during an `advance`. The run without a fault executes them one after the other. The search then
// holds each side at each of its injection points, while the other runs until it finishes or blocks.
type Concurrently struct {
	At    yaml.Position   `key:"-"`
	Sides []scenario.Step `key:"-"`
}

// Traits returns the step's properties.
func (*Concurrently) Traits() scenario.Traits { return scenario.GivesWork }

// Doc returns the step's description for the language reference.
func (*Concurrently) Doc() string {
	return "In a search, race two steps that give the programs work, given as a list. Without a fault, they run in " +
		"order. The first may be an `advance`, which stands for the timers that fire during it."
}

// DecodeStrict decodes the list of sides.
func (s *Concurrently) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	s.At = dec.PositionOf(node)
	dec.Decode(node, &s.Sides)
}

// Encoded returns the YAML form: the list of sides.
func (s Concurrently) Encoded() any { return s.Sides }

// StrictSchema returns the JSON Schema for a list of two steps. It leaves their keys to the loader, as a step's schema
// can't contain itself.
func (Concurrently) StrictSchema(*yaml.Generator) map[string]any {
	return map[string]any{"type": "array", "minItems": 2, "maxItems": 2, "items": map[string]any{"type": "object"}}
}

// Expand replaces the shorthands among the sides.
func (s *Concurrently) Expand(system *scenario.System, own scenario.Step) []scenario.Step {
	s.Sides = scenario.Expanded(system, s.Sides)
	return []scenario.Step{own}
}

// Plan validates both sides.
func (s *Concurrently) Plan(p *scenario.Plan) {
	switch search := p.Scenario.Faults; {
	case search == nil:
		p.Problemf(s.At, "only a search runs the sides concurrently: add `faults: race` to the scenario")
	case !search.Selects(faultkind.Race) && search.SelectsTransient(): // a search for lost-commits alone claims no race
		p.Problemf(s.At, "without the kind race, the sides only run one after the other: add it to faults")
	}
	if len(s.Sides) != 2 && p.Decoded {
		p.Problemf(s.At, "concurrently takes two steps, not %d. A job with both sql and a command counts as two", len(s.Sides))
	}
	for i, side := range s.Sides {
		switch action := side.Action.(type) {
		case nil, *Submit: // reported elsewhere
		case *Send:
			if action.As.Value != "" || action.Times > 1 {
				p.Problemf(side.At, "a side is one request, and waits for its reply: leave out as and times")
			}
		case *Run:
			if len(action.As) > 1 {
				p.Problemf(side.At, "a side is one worker: give as a single name")
			}
		case *SQL:
			if action.Session != "" {
				p.Problemf(side.At, "a side has a session of its own, and waits for its result: leave out session")
			}
		case *Advance:
			if i > 0 {
				p.Problemf(side.At, "advance must be the first side, so that the run without a fault shows when its timers fire")
			}
			if action.Pause || action.Coarse {
				p.Problemf(side.At, "a side can't jump: leave out pause and coarse, and jump before the race instead")
			}
		case *Stripe:
		default:
			p.Problemf(side.At, "a side must be send, run, submit, sql, stripe or advance; not %s", side.Kind)
		}
	}
	p.PlanSteps(s.Sides)
}

// Do fails, because a search replaces the step by its sides.
func (*Concurrently) Do(context.Context, *fixture.Fixture) ([]report.Entry, error) {
	return nil, errors.New("only a search can run concurrently")
}
