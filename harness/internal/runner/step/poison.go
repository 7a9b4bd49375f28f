package step

import (
	"context"
	"maps"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
)

// Poison is the step that makes one job crash every worker that attempts it, as a job does that exhausts the memory. It
// kills the held worker, and from then on each worker that makes the held call for the same job.
type Poison struct {
	HeldEvent
	// Job names the fields of the call that identify its job, which may be (path) and (key). One equal value suffices. Without
	// any, all words of the call that have no digit must be equal.
	Job scenario.Strings
}

// Traits returns the step's properties.
func (*Poison) Traits() scenario.Traits { return scenario.PlacesFault }

// Plan checks that a call's request is held, and marks the worker as killed.
func (s *Poison) Plan(p *scenario.Plan) {
	if s.HeldEvent.Plan(p); s.breakpoint == nil {
		return
	}
	if _, isCall := p.System.Call(s.breakpoint.Address.Event); !isCall || s.breakpoint.Address.Phase != history.Request {
		p.Problemf(s.At, "poison needs a breakpoint at the request of a call that system.yaml declares")
	}
	p.MarkKilled(s.Worker.Value)
}

// Do kills the worker, and arms the further crashes.
func (s *Poison) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	worker, err := fx.Worker(s.Worker.Value)
	if err != nil {
		return nil, err
	}
	held := fx.Faults.HeldEvent(s.breakpoint).CallValues()
	fx.CrashAt(func(op *history.Operation) bool {
		if !op.Has(s.breakpoint.Address.Event) {
			return false
		}
		values := op.CallValues()
		for _, name := range s.Job {
			if values[name] == held[name] {
				return true
			}
		}
		return len(s.Job) == 0 && slices.Equal(plainWordsOf(values), plainWordsOf(held))
	})
	return nil, worker.Kill(ctx)
}

// plainWordsOf returns the words of a call that stay the same in each attempt, sorted.
func plainWordsOf(values map[string]string) []string {
	words := history.WordsOf(strings.Join(slices.Collect(maps.Values(values)), " "))
	return slices.Sorted(slices.Values(items.Without(words, history.HasDigit)))
}
