package try

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"
)

// runsPerCPU is how many scenarios run in parallel on each CPU: programs mostly sleep between polls.
const runsPerCPU = 4

// injectAll runs every fault, and reports each finding once it is confirmed. Unfinished work is not a finding yet:
// after all faults, expireLeases lets time pass for it.
func (t *trial) injectAll(ctx context.Context, all []plannedFault) ([]*outcome, error) {
	outcomes := make([]*outcome, len(all))
	group, groupCtx := errgroup.WithContext(ctx)
	slots := semaphore.NewWeighted(int64(runsPerCPU * runtime.NumCPU()))
	var mutex sync.Mutex
	done, next := 0, 0
	for i, each := range all {
		weight := int64(1)
		if i == 0 { // the first fault is the most likely to find something, so fewer others run beside it
			weight += int64((runsPerCPU - 1) * runtime.NumCPU())
		}
		if slots.Acquire(groupCtx, weight) != nil {
			break
		}
		group.Go(func() error {
			defer slots.Release(weight)
			o, err := t.attempt(groupCtx, each, followUp{})
			if o == nil || err != nil {
				return err
			}
			mutex.Lock()
			defer mutex.Unlock()
			done++
			t.Progress(done, len(all), "last tried: "+t.secrets.Conceal(each.String()))
			outcomes[i] = o
			// Report in order, so that the output is the same each time.
			for ; next < len(all) && outcomes[next] != nil; next++ {
				if outcomes[next].hasWorkLeft() {
					continue
				}
				if err := t.reportFinding(outcomes[next]); err != nil {
					return err
				}
			}
			return nil
		})
	}
	err := group.Wait()
	outcomes = slices.DeleteFunc(outcomes, func(o *outcome) bool { return o == nil })
	if err == nil {
		err = t.expireLeases(ctx, outcomes)
	}
	for _, each := range outcomes {
		if err == nil {
			err = t.reportFinding(each)
		}
	}
	return outcomes, err
}

const (
	// A fault is inconclusive if its runs fail in maxCauses different ways.
	maxCauses = 3
	// maxRestarts is how often a worker is restarted after it crashes by itself.
	maxRestarts = 2
)

// attempt repeats a fault until two runs fail in the same way, or one passes. A pass after a failure is inconclusive.
// Each run's result decides the followUp of the next. It returns nil if it was interrupted.
func (t *trial) attempt(ctx context.Context, f plannedFault, then followUp) (*outcome, error) {
	causes := map[string]bool{} // of the runs so far
	unconfirmed := ""           // the problem that this run must confirm
	for {
		o, err := t.attemptOnce(ctx, f, then)
		if o == nil || err != nil {
			return nil, err
		}
		switch {
		case o.mustRestart():
			then.restarts++
		case o.kind == noProblem && unconfirmed != "":
			o.verdict = inconclusiveBecause("one run ended with " + unconfirmed + ", and the next did not. " +
				"It may depend on timing")
			return o, nil
		case o.kind == noProblem || o.kind == inconclusive || causes[o.cause()]:
			return o, nil
		case o.hasWorkLeft() && !then.advanceClock: // expireLeases goes on from here
			return o, nil
		case o.hasWorkLeft() && !then.newWorker:
			then.newWorker = true
		case len(causes) == maxCauses-1:
			o.verdict = inconclusiveBecause("the result differs from run to run")
			return o, nil
		default: // the next run includes the check that fails the scenario
			causes[o.cause()] = true
			unconfirmed = t.headline(o) + " (" + o.summary + ")"
			// Once the worker is fixed, it may need time to finish the work.
			then.advanceClock = then.advanceClock || o.kind == twice
			then.mustEnd = then.mustEnd || o.kind == hangs
			then.mustRun = then.mustRun || o.kind == wontStart
		}
	}
}

// mustRestart reports whether to start the worker again after it crashed by itself, as a supervisor would. The worker
// always gets one restart; a fault that kills it has already given it that one. It gets more only if the fault is the
// cause of the crash: see brokenBy.
func (o *outcome) mustRestart() bool {
	switch {
	case !slices.Contains(o.observation.crashed(), o.worker) || !o.reached() || o.then.restarts == maxRestarts:
		return false
	case o.then.restarts == 0 && !o.kills:
		return true
	}
	return slices.Contains(o.broken, o.worker)
}

// attemptOnce runs a fault once, and judges it. It returns nil if it was interrupted.
func (t *trial) attemptOnce(ctx context.Context, f plannedFault, then followUp) (*outcome, error) {
	o := &outcome{plannedFault: f, then: then}
	var beforeAdvance baseline // as o.baseline, but before time has passed
	group, groupCtx := errgroup.WithContext(ctx)
	group.Go(func() (err error) {
		with := extras{twoWorkers: f.twoWorkers, lateCommit: f.lateCommit}
		if beforeAdvance, err = t.baselineWith(ctx, with); err != nil {
			return err
		}
		with.advanceClock = then.advanceClock
		o.baseline, err = t.baselineWith(ctx, with)
		return err
	})
	group.Go(func() (err error) { o.observation, err = t.runFault(groupCtx, f, then); return err })
	err := group.Wait()
	if f.twoWorkers && errors.As(err, new(NeedsInput)) { // the second worker may wait for the first one's lock
		o.verdict = inconclusiveBecause("a second worker never comes to rest, even without a fault")
		return o, nil
	}
	if err == nil && ctx.Err() == nil {
		o.broken, err = t.brokenBy(ctx, o)
	}
	if err != nil || ctx.Err() != nil {
		return nil, err
	}
	o.verdict = t.judge(o, beforeAdvance.expected)
	return o, nil
}

// brokenBy returns the workers that crashed because of a fault. It omits workers that also crash without a fault,
// either before or after the work is done.
func (t *trial) brokenBy(ctx context.Context, o *outcome) ([]string, error) {
	crashesAnyway := func(name string) bool { return slices.Contains(o.baseline.crashed, name) }
	crashed := slices.DeleteFunc(o.observation.crashed(), crashesAnyway)
	if len(crashed) == 0 {
		return nil, nil
	}
	withTwoWorkers, err := t.baselineWith(ctx, extras{twoWorkers: true}) // its second worker finds the work done
	if err != nil && !errors.As(err, new(NeedsInput)) {
		return nil, err
	}
	thirdStarts := o.twoWorkers && !slices.Contains(crashed, thirdWorker(o.worker)) // so the program can still start
	return slices.DeleteFunc(crashed, func(name string) bool {
		return slices.Contains(withTwoWorkers.crashed, secondWorker(name)) ||
			thirdStarts && (name == o.worker || name == secondWorker(o.worker))
	}), nil
}
