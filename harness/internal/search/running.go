package search

import (
	"context"
	"slices"
	"sync"
	"time"

	"lostreply/harness/internal/report"
	"lostreply/harness/realtime"
)

// This file runs the trials of a search in parallel, and reports their progress.

// runAll begins the trials in the given order, until the search is cut short.
func (x *search) runAll(ctx context.Context, pending []*Trial) {
	var running sync.WaitGroup
	began, done := realtime.Now(), 0
	progress := func() Progress {
		total, left := len(x.state.Trials), len(pending)-done
		now := Progress{Done: total - left, Total: total, Left: x.timeFor(left), IsFirstGuess: done == 0}
		now.Failed = len(x.state.with(report.FaultFailed))
		if done > 0 {
			begun := float64(min(left, x.limiter.Parallel()-1)) / 2 // the runs in progress are half done, on average
			now.Left = time.Duration(float64(realtime.Since(began)) / (float64(done) + begun) * (float64(left) - begun))
		}
		return now
	}
	x.report(progress())
	for i, t := range pending {
		release := x.limiter.Acquire()
		if ctx.Err() != nil || x.hasStopped() {
			release()
			break
		}
		running.Go(func() {
			defer release()
			started := realtime.Now()
			run, outcome := x.runInTurn(ctx, t, i)
			x.failFast(x.state, t, outcome)
			outcome.Took = realtime.Since(started)
			x.mutex.Lock()
			defer x.mutex.Unlock()
			if outcome.IsRestored && !x.sharing.isOn { // see runFaults
				outcome = Judgment{Outcome: report.FaultNotRun}
			}
			if outcome.Outcome != report.FaultNotRun {
				done++
			}
			x.record(t, run, outcome)
			x.report(progress())
		})
	}
	running.Wait()
}

// timeFor estimates how long some runs with a fault take. Runs beyond the number of cores slow the others down.
func (x *search) timeFor(runs int) time.Duration {
	atOnce := min(x.limiter.Parallel(), x.limiter.Cores())
	return x.baseline.Duration * time.Duration(runs) / time.Duration(atOnce)
}

func (x *search) report(progress Progress) {
	if x.options.Progress != nil {
		x.options.Progress(x.scenario, progress)
	}
}

// record notes the outcome of a trial, and drops the runs that the result won't show. It needs x.mutex.
func (x *search) record(t *Trial, run attempt, outcome Judgment) {
	t.Judgment, x.runs[t] = outcome, run
	x.announce(t)
	shown := x.shown()
	for each := range x.runs {
		if !slices.Contains(shown, each) {
			delete(x.runs, each)
		}
	}
	if realtime.Since(x.savedAt) > checkpointInterval {
		x.saveCheckpoint()
	}
}
