package runs

import (
	"slices"
	"sync"

	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// waits tracks what each active run is waiting for, oldest run first. The progress line shows the oldest, which is the
// most likely bottleneck.
type waits struct {
	mutex sync.Mutex
	runs  []*string
}

// begin registers a run, initially waiting for its stores. Call atStep before each of its steps, and end when it has
// finished.
func (w *waits) begin(hasSetup bool, tell func(what string)) (atStep func(scenario.Step), end func()) {
	what := "the database"
	if hasSetup {
		what += " and --setup"
	}
	change := func(do func()) {
		w.mutex.Lock()
		defer w.mutex.Unlock()
		do()
		if len(w.runs) > 0 {
			tell(*w.runs[0])
		}
	}
	change(func() { w.runs = append(w.runs, &what) })
	atStep = func(s scenario.Step) {
		if s.Kind != probeKind {
			change(func() { what = awaited(s) })
		}
	}
	return atStep, func() {
		change(func() { w.runs = slices.DeleteFunc(w.runs, func(each *string) bool { return each == &what }) })
	}
}

// awaited describes what a step waits for, such as "the workers to finish".
func awaited(s scenario.Step) string {
	switch action := s.Action.(type) {
	case *step.Start:
		return planner.NameOf(action) + " to start"
	case *step.Run:
		return action.Program.Value + " to end"
	case *step.Breakpoint:
		return "the event " + action.Event.Value
	case *step.Takeover:
		return "a second worker to take the job"
	case *step.Wait:
		return "the workers to finish"
	case *step.Settle:
		if action.Thorough {
			return "up to 32 virtual days to pass"
		}
		return "a virtual day to pass"
	}
	return "the step " + s.Kind
}
