package run

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/clock"
	"lostreply/harness/history"
)

// BadCalls returns failures that count in every scenario: violations, connections that lostreply refused, and
// connections to a database that is not the system's.
func (fx *Fixture) BadCalls() []check.Line {
	var failures []check.Line
	for _, name := range slices.Sorted(maps.Keys(fx.services)) {
		failures = append(failures, violationsOf(name, fx.History().Calls(name))...)
	}
	for _, w := range fx.Workers() {
		for _, violation := range w.problems().Violations {
			failures = append(failures,
				check.Line{Verdict: check.Fail, Title: fmt.Sprintf("%s.%d %s", w.Name, w.Incarnation, violation)})
		}
		for _, refused := range w.refusedConnections() {
			failures = append(failures, check.Line{
				Verdict: check.Fail, Title: fmt.Sprintf("%s.%d %s", w.Name, w.Incarnation, refused.problem()),
				Why: refused.remedy(),
			})
		}
	}
	return failures
}

func violationsOf(service string, calls []*history.Operation) []check.Line {
	var violations []string
	for _, op := range calls {
		if op.Call.Violation != "" {
			violations = append(violations, fmt.Sprintf("%s %d of worker %s (%s %s): %s", op.Call.Kind, op.Call.Nth,
				op.Worker, op.Verb, op.Object, op.Call.Violation))
		}
	}
	if len(violations) == 0 {
		return nil
	}
	return []check.Line{{
		Verdict: check.Fail, Title: service + " violations",
		Expected: "none", Actual: fmt.Sprint(len(violations)), Difference: violations,
	}}
}

// LeftoverProcesses returns a failure for each worker that has left processes behind.
func (fx *Fixture) LeftoverProcesses() []check.Line {
	var failures []check.Line
	for _, worker := range fx.Workers() {
		if leftovers := awaitLeftovers(fx.context, worker); len(leftovers) > 0 {
			failures = append(failures, check.Line{
				Verdict: check.Fail, Title: worker.Name + " leftover processes",
				Expected: "none", Actual: check.Text(strings.Join(leftovers, " | ")),
			})
		}
	}
	return failures
}

// exitGrace is how long a worker's other processes may live after its first process has ended.
const exitGrace = time.Second

// awaitLeftovers returns the command lines of the processes that lived on after the worker's first process.
func awaitLeftovers(ctx context.Context, w *Worker) []string {
	if !w.HasEnded() && !w.terminated && len(w.Leftovers()) > 0 {
		ctx, cancel := clock.WithDeadline(ctx, exitGrace)
		defer cancel()
		select {
		case <-w.ended:
		case <-ctx.Done():
			return w.Leftovers()
		}
	}
	if !w.HasEnded() {
		return nil
	}
	return w.Ending().Leftovers
}
