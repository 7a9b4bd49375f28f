package runs

import (
	"context"
	"errors"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
)

// Probe is an internal scenario step that calls a Go function during a run. It appears in neither scenario files nor
// histories.
type Probe func(ctx context.Context, fx *fixture.Fixture) error

const probeKind = "probe"

// Step returns the probe as a step of a scenario.
func (p Probe) Step() scenario.Step { return scenario.Step{Kind: probeKind, Action: &p} }

// Doc returns no documentation, because users cannot write this step.
func (*Probe) Doc() string { return "" }

// Plan does nothing, because a probe has no arguments to validate.
func (*Probe) Plan(*scenario.Plan) {}

// Do calls the probe.
func (p *Probe) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	return nil, (*p)(ctx, fx)
}

// ErrDecided is returned by a probe to end a run early once its outcome is known. The run counts as complete, but its
// history lacks the stores' effects.
var ErrDecided = errors.New("the run has shown enough")

// skippedIDs is how far SkipIDs advances each sequence. It is odd, and fits into the smallest integer columns.
const skippedIDs = 37

// SkipIDs is a [Probe] that advances every database sequence, so that the job's rows get different ids.
func SkipIDs(ctx context.Context, fx *fixture.Fixture) error {
	return fixture.SkipIDs(ctx, fx, skippedIDs)
}

// Cut marks a moment in a run at which its history can be split.
type Cut struct {
	events int
	// Transactions maps each store to its last transaction before the cut. It is nil until the run reaches the cut.
	Transactions map[string]int
}

// Probe returns the step that sets c to the moment at which the step executes.
func (c *Cut) Probe() scenario.Step {
	return Probe(func(ctx context.Context, fx *fixture.Fixture) error {
		*c = Cut{events: fx.Recorded(), Transactions: map[string]int{}}
		for _, e := range slices.Concat(fx.History().Effects, fx.Stores.AllEffects(ctx)) {
			c.Transactions[e.Place] = e.Transaction
		}
		return nil
	}).Step()
}

// Split returns the parts of h before and after the cut. File effects are detected only at the end of a run.
func (c *Cut) Split(h history.History) (before, after history.History) {
	part := func(first bool) history.History {
		p := h.Where(func(op *history.Operation) bool {
			isBefore := max(op.Request.Sequence, op.Reply.Sequence) <= c.events
			return isBefore == first
		})
		p.Effects = items.Filter(h.Effects, func(e history.Effect) bool {
			isBefore := e.Transaction <= c.Transactions[e.Place]
			return isBefore == first
		})
		p.Workers = items.Filter(h.Workers, func(w history.Worker) bool {
			isBefore := w.After < c.events // every worker has at least one event, its exit
			return isBefore == first
		})
		return p
	}
	return part(true), part(false)
}
