package search

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"lostreply/harness/check"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/known"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/scenario"
)

// This file makes the runs that only `accept` needs. It repeats each failing fault with exact timers, which shows whether
// the failure is real, whether it is flaky, and which parts of its value are generated.

// Repeated is what `accept` may record for some failures of one scenario.
type Repeated struct {
	Add []known.Addition
	// Refused says of each addition that IsRefused why that is, and what the user can do.
	Refused []string
}

// Repeat runs the faults of some new failures again, once or twice each. If isFlaky is true, it keeps a failure that does not
// come again, unless that has never had exact timers. The result is incomplete if ctx has ended.
func (r *Runner) Repeat(ctx context.Context, s *scenario.Scenario, seen []known.Addition, isFlaky bool) (all Repeated) {
	byFault := map[string][]known.Addition{}
	for _, each := range seen {
		byFault[each.Fault] = append(byFault[each.Fault], each)
	}
	faults := slices.Sorted(maps.Keys(byFault))
	again := r.repeater(ctx, s, faults)
	results := make([]Repeated, len(faults))
	var running sync.WaitGroup
	var mutex sync.Mutex
	progress := Progress{Total: len(faults)}
	for i, fault := range faults {
		running.Go(func() {
			results[i] = repeatFault(byFault[fault], isFlaky, func() Judgment { return again(fault) })
			mutex.Lock()
			defer mutex.Unlock()
			progress.Done++
			if r.options.Progress != nil && s.Faults != nil {
				r.options.Progress(s, progress)
			}
		})
	}
	running.Wait()
	for _, each := range results {
		all.Add = append(all.Add, each.Add...)
		all.Refused = append(all.Refused, each.Refused...)
	}
	if s.ClockOf().Start.IsZero() { // each run begins at the current time
		for i := range all.Add {
			all.Add[i].Was = known.WithoutTimes(all.Add[i].Was)
		}
	}
	return all
}

// repeater returns a function that runs a scenario with one of the given faults, named as in known.Entry.
func (r *Runner) repeater(ctx context.Context, s *scenario.Scenario, faults []string) func(fault string) Judgment {
	if s.Faults == nil {
		return func(string) Judgment { return r.stateOf(s, r.runOnce(ctx, s, runner.Hooks{})).Baseline.Judgment }
	}
	x := r.newSearch(s)
	x.wanted = faults
	if slices.ContainsFunc(faults, func(fault string) bool { return fault != known.WithoutFault }) {
		x.report(Progress{})
		x.runWithoutFault(ctx)
		if x.state.passesWithoutFault() {
			x.plan(ctx, x.workload)
		}
	}
	return func(fault string) Judgment {
		if fault == known.WithoutFault {
			own := r.newSearch(s)
			own.runWithoutFault(ctx)
			return own.state.Baseline.Judgment
		}
		at := slices.IndexFunc(x.state.Trials, func(t *Trial) bool { return t.fault() == fault })
		switch {
		case !x.state.passesWithoutFault():
			return without(report.FaultNotInjected, "the run without a fault does not pass")
		case at < 0:
			return without(report.FaultNotInjected, "the search no longer has that fault")
		}
		defer x.limiter.Acquire()()
		_, outcome := x.run(ctx, x.planned[x.state.Trials[at]])
		return outcome
	}
}

// repeatFault compares the failures of one fault with those of further runs, which again makes. If two runs have different
// values, a third tells a generated one from a state or an amount.
func repeatFault(seen []known.Addition, isFlaky bool, again func() Judgment) (result Repeated) {
	const mostRepeats = 2
	var first, last Judgment
	for _, each := range seen {
		first.Failures = append(first.Failures, Failure{Check: each.Check, Value: each.Value()})
	}
	runs := []Judgment{first}
	for range mostRepeats {
		last = again()
		if last.isFinal() { // a run without a verdict does not show that a failure is flaky
			last.Failures = items.Filter(last.Failures, func(f Failure) bool { return len(first.valuesOf(f.Check)) > 0 })
			runs = append(runs, last)
		}
		if len(runs) > 1 && !slices.ContainsFunc(entriesOf(runs), func(e known.Entry) bool { return e.IsFlaky }) {
			break
		}
	}
	for _, each := range seen {
		entries := items.Filter(entriesOf(runs), func(e known.Entry) bool { return e.Check == each.Check })
		recurs := slices.ContainsFunc(entries, func(e known.Entry) bool {
			return each.Value().Matches(e) && slices.ContainsFunc(runs[1:], func(r Judgment) bool { return r.has(e) })
		})
		if !recurs && (!isFlaky || each.LacksTimers) {
			each.IsRefused = true
			result.Add = append(result.Add, each)
			result.Refused = append(result.Refused, refusal(each, last))
			continue
		}
		for _, e := range entries {
			each.Was, each.Day, each.IsFlaky = e.Was, cmp.Or(e.Day, each.Day), e.IsFlaky
			result.Add = append(result.Add, each)
		}
	}
	return result
}

// refusal says why a failure is not accepted, given the last repeat of its fault.
func refusal(seen known.Addition, last Judgment) string {
	text := fmt.Sprintf("not accepted: %s was %s (%s), but ", seen.Check, check.Shorten(seen.Was), seen.Fault)
	values := last.valuesOf(seen.Check)
	switch {
	case !last.isFinal():
		return text + "its repeat has no verdict: " + last.reason()
	case len(values) > 0:
		text += "its repeat has " + check.Shorten(values[0].Text)
	default:
		text += "holds in its repeat"
	}
	if seen.LacksTimers {
		return text + ", which has had exact timers. Run the search again"
	}
	return text + ". Are the programs and their environment still the same? Then it is flaky: use --flaky"
}

// entriesOf returns the Check, Was, Day and IsFlaky of the different failures in several runs of one fault.
func entriesOf(runs []Judgment) (all []known.Entry) {
	for i, run := range runs {
		for _, f := range run.Failures {
			if slices.ContainsFunc(all, f.is) {
				continue
			}
			var others []known.Value
			for _, other := range slices.Concat(runs[:i], runs[i+1:]) {
				if values := other.valuesOf(f.Check); len(values) > 0 {
					others = append(others, values[0])
				}
			}
			entry := known.Entry{Check: f.Check, Was: f.Value.Masked(others), Day: f.Value.Day}
			entry.IsFlaky = slices.ContainsFunc(runs, func(r Judgment) bool { return !r.has(entry) })
			all = append(all, entry)
		}
	}
	return all
}

// valuesOf returns the values with which a check has failed in the run.
func (r Judgment) valuesOf(check string) (values []known.Value) {
	for _, f := range r.Failures {
		if f.Check == check {
			values = append(values, f.Value)
		}
	}
	return values
}

// has reports whether the run has a failure with the check and the value of an entry.
func (r Judgment) has(e known.Entry) bool {
	return slices.ContainsFunc(r.Failures, func(f Failure) bool { return f.is(e) })
}
