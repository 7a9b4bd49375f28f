package runner

import (
	"context"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// describeStep describes a step for the history.
func describeStep(ctx context.Context, fx *fixture.Fixture, s scenario.Step, r *report.Result) history.Step {
	described := history.Step{Kind: s.Kind, After: fx.Recorded(), Time: fx.Time.Elapsed()}
	described.IsUntraced = s.Has(scenario.Untraced)
	if action, ok := s.Action.(step.WithStoryText); ok {
		described.Text = action.StoryText()
	}
	if action, ok := s.Action.(step.WithWorker); ok {
		described.Worker = action.TargetWorker()
	}
	switch action := s.Action.(type) {
	case *step.Advance:
		described.By = action.By
	case *step.Mark, *step.Evict:
		described.Transactions = fx.Stores.LastTransactions(ctx)
	case *step.Send:
		if action.For.Value != "" {
			described.Kind, described.Text = "resend", "" // its request is an operation, and needs no line of its own
		}
	case *step.Database:
		if action.Action == "restart" {
			described.Kind = action.Action // unlike other actions on a server, a restart is not a fault
		}
	case step.WithHeldEvent:
		described.Event, described.GivenUp = heldEvent(action.Held(), r), fx.Faults.WorkerDisconnected(action.Held())
	case *step.Kill:
		described.Event = lastHeldEvent(fx, described.Worker, r)
	case *step.Stop:
		described.Event = lastHeldEvent(fx, described.Worker, r)
	}
	return described
}

// heldEvent returns the sequence number of the event that a breakpoint has held; 0 if there is no breakpoint.
func heldEvent(breakpoint *scenario.Breakpoint, r *report.Result) int {
	for _, entry := range slices.Backward(r.Entries) {
		if breakpoint != nil && entry.Kind == report.Held && entry.Text == breakpoint.Address.String() {
			return entry.Event
		}
	}
	return 0
}

// lastHeldEvent returns the sequence number of the worker's last event that is still held; 0 if none is.
func lastHeldEvent(fx *fixture.Fixture, worker string, r *report.Result) int {
	current, err := fx.Worker(worker)
	if err != nil {
		return 0
	}
	events := fx.History().Events()
	for _, entry := range slices.Backward(r.Entries) {
		if entry.Kind != report.Held {
			continue
		}
		held := events[entry.Event-1]
		resolved := slices.ContainsFunc(r.History.Steps, func(s history.Step) bool { return s.Event == entry.Event })
		if held.Worker == worker && held.Incarnation == current.Incarnation && !resolved {
			return entry.Event
		}
	}
	return 0
}

// describeWorkers describes each incarnation of each worker. It sorts them in the order in which the steps name them,
// because the order in which they start can vary.
func describeWorkers(fx *fixture.Fixture, s *scenario.Scenario, keepOutput bool) []history.Worker {
	var all []history.Worker
	for _, worker := range fx.Workers() {
		all = append(all, worker.Describe(keepOutput))
	}
	order := s.WorkerIDs()
	slices.SortStableFunc(all, func(a, b history.Worker) int {
		return slices.Index(order, a.WorkerID) - slices.Index(order, b.WorkerID)
	})
	return all
}
