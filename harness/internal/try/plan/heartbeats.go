package plan

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/step"
)

// HeartbeatsIn infers the heartbeats from the fault-free runs. Only the runs without a job are required; the others
// make the result more precise.
func (j Job) HeartbeatsIn(e oracle.CalibrationData) planner.Heartbeats {
	if !j.IsAdded() && AllExit(e.Start) { // running the program is the job, so nothing is background work
		return planner.Heartbeats{}
	}
	b := planner.Heartbeats{Shapes: e.Restart.Heartbeats()}
	if len(b.Shapes) == 0 || !j.IsAdded() {
		return b
	}
	valuesIn := func(h history.History) map[string]bool {
		values := map[string]bool{}
		for _, op := range h.Operations {
			if op.MayChange() && b.Shapes[op.Shape()] {
				for _, value := range planner.ValuesOf(op) {
					values[value] = true
				}
			}
		}
		return values
	}
	atStart, atRestart, atOtherDate := valuesIn(e.Start), valuesIn(e.Restart), map[string]bool{}
	if !e.Later.Start.Equal(e.Baseline.Start) {
		atOtherDate = valuesIn(firstMoments(e.Later))
	}
	early, given := valuesIn(firstMoments(e.Baseline)), history.WordsOf(e.Job)
	for _, value := range sortedKeys(valuesIn(e.Baseline)) {
		// A value may come from a row that the job only refers to. Such a value recurs on another date, unlike a
		// timestamp or a random ID.
		isOfJob := slices.Contains(given, value) || early[value] && atOtherDate[value]
		if isOfJob && !atStart[value] && !atRestart[value] {
			b.JobValues = append(b.JobValues, value)
		}
	}
	return b
}

// firstMoments returns the service calls in h from before the run fast-forwards through its final virtual day. Later
// calls are excluded because a timer's counter may reach values that the run without a job never reached.
func firstMoments(h history.History) history.History {
	day := slices.IndexFunc(h.Steps, func(s history.Step) bool { return s.Kind == "settle" })
	return h.Where(func(op *history.Operation) bool {
		return op.Call != nil && day >= 0 && op.Request.Time < h.Steps[day].Time+step.FirstQuiet
	})
}
