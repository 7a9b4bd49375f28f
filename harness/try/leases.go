package try

import (
	"context"
	"fmt"
	"runtime"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/check"
)

// expireLeases reruns the faults that left work undone, and lets time pass: a lease or a delay may have to expire
// first. Faults that leave the same state behind end the same way, so only the first of them is rerun.
func (t *trial) expireLeases(ctx context.Context, all []*outcome) error {
	undone := map[string][]*outcome{} // by final state
	for _, each := range all {
		if each.hasWorkLeft() {
			state := t.stateOf(each)
			undone[state] = append(undone[state], each)
		}
	}
	if len(undone) > 0 {
		t.Progress(len(all), len(all), "retrying with more time where work was left undone")
	}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(runsPerCPU * runtime.NumCPU())
	for _, sameState := range undone {
		group.Go(func() error {
			then := sameState[0].then
			then.advanceClock = true
			o, err := t.attempt(ctx, sameState[0].plannedFault, then)
			if err != nil {
				return err
			}
			if o == nil {
				o = &outcome{verdict: inconclusiveBecause("it was interrupted before the retry with more time")}
			}
			for _, each := range sameState {
				original := each.plannedFault
				*each = *o
				each.plannedFault = original
			}
			return nil
		})
	}
	return group.Wait()
}

// stateOf returns a key for the state of all expected calls and facts after a fault.
func (t *trial) stateOf(o *outcome) string {
	parkedIn, _ := t.parkedJobKey(&o.observation)
	state := fmt.Sprint(o.twoWorkers, o.lateCommit, o.then, parkedIn)
	if !o.kills && o.then.restarts == 0 { // the worker keeps running, and remembers what happened
		state += fmt.Sprint(o.point, o.faultType.name)
	}
	for _, each := range t.baseline.expected {
		if each.call != "" {
			state += fmt.Sprint(" ", o.observation.effects(each.call))
		} else {
			state += " " + check.Text(each.fact.values(&o.observation))
		}
	}
	return state
}
