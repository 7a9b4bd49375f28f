package step

import (
	"context"
	"fmt"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/report"
	"lostreply/harness/run"
	"lostreply/harness/scenario/yaml"
)

// checkExit waits for a worker's end, and returns an entry if the exit status is not the expected one.
func checkExit(ctx context.Context, worker *run.Worker, exit int, at yaml.Position) ([]report.Entry, error) {
	worker.Expected = check.Ending{Exit: exit}.String()
	if err := awaitExit(ctx, worker); err != nil {
		return nil, err
	}
	line := compareEnding(worker, check.Ending{Exit: exit})
	if line.Verdict == check.Pass {
		return nil, nil
	}
	return []report.Entry{checkEntry(line, at, worker.LastLines())}, nil
}

// awaitExit waits until a worker ends, with any status.
func awaitExit(ctx context.Context, worker *run.Worker) error {
	select {
	case <-worker.Done():
		return nil
	case <-ctx.Done():
		reason := fmt.Sprintf("worker %s did not end: %v", worker.Name, context.Cause(ctx))
		if left := worker.Leftovers(); len(left) > 0 {
			reason += "; its first process did, but its children are still running: " +
				strings.Join(left, " | ")
		}
		if worker.OnlyRequestsRemain() {
			reason += "; its processes did, but its requests have not finished"
		}
		return run.Inconclusive{Reason: reason, Hints: worker.LastActivity()}
	}
}

// compareEnding compares how a worker ended with what is wanted. A wrapper such as npm can end by a signal while the
// program that it started goes on, so the line then explains that.
func compareEnding(worker *run.Worker, wanted check.Ending) check.Line {
	line := check.CompareEnding(worker.Name, wanted, ending(worker))
	if line.Verdict == check.Pass || !worker.HasEnded() {
		return line
	}
	if ended := worker.Ending(); ended.Wrapper && ended.Signal != "" && ended.Signal != "KILL" {
		line.Why = fmt.Sprintf("the signal ended %s itself. To see how its child program ended, start that program "+
			"directly in command", worker.Command[0])
	}
	return line
}

// ending returns how a worker ended, or nil while it runs.
func ending(worker *run.Worker) *check.Ending {
	if !worker.HasEnded() {
		return nil
	}
	ended := worker.Ending()
	return &check.Ending{Exit: ended.Exit, Signal: ended.Signal}
}
