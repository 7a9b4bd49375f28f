package harness

import (
	"slices"

	"lostreply/harness/fault"
	"lostreply/harness/report"
	"lostreply/harness/report/story"
	"lostreply/harness/run"
	"lostreply/harness/scenario"
	"lostreply/harness/step"
)

// describeStep describes a step for the pictures and stories of the run.
func describeStep(fx *run.Fixture, s scenario.Step, r *report.Result) story.Step {
	storyStep := story.Step{Kind: s.Kind, After: fx.Recorded()}
	if action, ok := s.Action.(step.WithStoryText); ok {
		storyStep.Text = action.StoryText()
	}
	if action, ok := s.Action.(step.WithWorker); ok {
		storyStep.Worker = action.TargetWorker()
	}
	switch action := s.Action.(type) {
	case *step.Advance:
		storyStep.By = action.By
	case *step.Database:
		if action.Action == "restart" {
			storyStep.Kind = action.Action // unlike other actions on a server, a restart is not a fault
		}
	case step.WithHeldEvent:
		storyStep.Event = heldEvent(action.Held(), r)
	case *step.Kill, *step.Stop:
		storyStep.Event = lastHeldEvent(fx, storyStep.Worker, r)
	}
	return storyStep
}

// heldEvent is the sequence number of the event that a breakpoint has held; 0 if there is no breakpoint.
func heldEvent(breakpoint *scenario.Breakpoint, r *report.Result) int {
	for _, entry := range slices.Backward(r.Entries) {
		if breakpoint != nil && entry.Kind == report.Held && entry.Text == breakpoint.Address.String() {
			return entry.Event
		}
	}
	return 0
}

// lastHeldEvent is the sequence number of the worker's last event that is still held; 0 if none is.
func lastHeldEvent(fx *run.Fixture, worker string, r *report.Result) int {
	current, err := fx.Worker(worker)
	if err != nil {
		return 0
	}
	for _, entry := range slices.Backward(r.Entries) {
		if entry.Kind != report.Held {
			continue
		}
		held := fx.History()[entry.Event-1]
		resolved := slices.ContainsFunc(r.Steps, func(s story.Step) bool { return s.Event == entry.Event })
		if held.Worker == worker && held.Incarnation == current.Incarnation && !resolved {
			return entry.Event
		}
	}
	return 0
}

// describeWorkers describes each incarnation of each worker. It sorts them in the order in which the steps name them,
// because the order in which they start can vary.
func describeWorkers(fx *run.Fixture, s *scenario.Scenario, keepOutput bool) []report.Worker {
	var all []report.Worker
	for _, worker := range fx.Workers() {
		record := report.Worker{
			Name: worker.Name, Incarnation: worker.Incarnation, Program: worker.Program,
			Command: worker.Command, Expected: worker.Expected,
			Competes: s.Competes(fault.WorkerID{Worker: worker.Name, Incarnation: worker.Incarnation}),
			Lines:    worker.LastLines(),
		}
		if keepOutput {
			for _, line := range worker.Lines() {
				record.Output = append(record.Output, line.Printable())
			}
		}
		if worker.HasEnded() {
			record.Ending = worker.Ending().String()
		} else {
			record.StillRunning = true
		}
		all = append(all, record)
	}
	incarnations := s.WorkerIDs()
	index := func(w report.Worker) int {
		return slices.Index(incarnations, fault.WorkerID{Worker: w.Name, Incarnation: w.Incarnation})
	}
	slices.SortStableFunc(all, func(a, b report.Worker) int { return index(a) - index(b) })
	return all
}
