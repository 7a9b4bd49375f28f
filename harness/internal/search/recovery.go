package search

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/search/plan"
)

// This file follows the programs into their recovery. It chooses the faults from whose runs package plan takes second faults.

// firstsToPlan returns the faults that are followed before any other runs: those with a compensation, and the first faults of the
// pairs that the user or the known failures name.
func (x *search) firstsToPlan(all []plan.Planned) []plan.Planned {
	words := slices.Concat(x.options.Only, x.scenario.Faults.Points.Values(), x.wanted)
	for _, e := range x.state.Known {
		words = append(words, e.Fault)
	}
	var named []string
	for _, word := range words {
		if first, isPair := plan.FirstOf(word); isPair {
			named = append(named, first)
		}
	}
	firsts, excluded := patternsOf(named), filter{skip: patternsOf(x.scenario.Faults.NotAt.Values())}
	return items.Filter(all, func(f plan.Planned) bool {
		isNamed := slices.ContainsFunc(firsts, func(p pattern) bool { return p.names(f) })
		return (isNamed || f.IsCompensated() && !excluded.skips(f)) && f.MayPrecede(x.scenario.Faults.Selects)
	})
}

// follow runs some faults, and returns those runs and the faults in their recovery. The pairs do not depend on the order in which
// the runs end. Faults that areNamed each get all their pairs: two shards may have reached one sweep through different ones.
func (x *search) follow(ctx context.Context, firsts []plan.Planned, areNamed bool) (runs []judged, pairs []plan.Planned) {
	runs = make([]judged, len(firsts))
	var running sync.WaitGroup
	for i, first := range firsts {
		release := x.limiter.Acquire()
		running.Go(func() {
			defer release()
			runs[i].attempt, runs[i].Judgment = x.run(ctx, first)
		})
	}
	running.Wait()
	for _, run := range runs {
		if x.state.holdsUnderFault(run.Judgment) {
			covered := x.covered
			if areNamed {
				covered = map[string]bool{}
			}
			pairs = append(pairs, x.repertoire.SecondFaults(run.Planned, run.History, covered)...)
			if run.Restrictions() == 0 { // a known pair that begins with a crash must not keep a second crash from that work
				maps.Copy(x.covered, covered)
			}
		} else if run.Judgment.Outcome != report.FaultNotRun && run.IsCompensated() { // each pair would repeat that failure
			x.state.Notes = append(x.state.Notes,
				"no second fault follows this one, as its own run does not pass: "+x.secrets.Redact(run.String()))
		}
	}
	return runs, pairs
}

// followsRecovery reports whether the search may have second faults beyond those of firstsToPlan.
func (x *search) followsRecovery() bool {
	isFault := func(word string) bool {
		return strings.Contains(word, ": ") || slices.ContainsFunc(x.state.Trials, func(t *Trial) bool { return t.ID == word })
	}
	namesOnlyFaults := func(words []string) bool { return len(words) > 0 && len(items.Without(words, isFault)) == 0 }
	return !x.options.Quick && !namesOnlyFaults(x.options.Only) && !namesOnlyFaults(x.scenario.Faults.Points.Values())
}

// firstsToFollow returns, for each piece of new work, the trial that shows it and leaves most second faults possible.
func (x *search) firstsToFollow() (firsts []plan.Planned) {
	selects := func(kind string) bool { return x.scenario.Faults.Selects(kind) && x.options.flags().maySelect(kind) }
	candidates := items.Filter(x.state.Trials, func(t *Trial) bool {
		f, isPlanned := x.planned[t]
		return isPlanned && len(t.NewWork) > 0 && f.MayPrecede(selects)
	})
	slices.SortStableFunc(candidates, func(a, b *Trial) int {
		return cmp.Or(x.planned[a].Restrictions()-x.planned[b].Restrictions(), inOrder(a, b))
	})
	isShown := map[string]bool{}
	for _, t := range candidates {
		if slices.ContainsFunc(t.NewWork, func(key string) bool { return !isShown[key] && !x.covered[key] }) {
			firsts = append(firsts, x.planned[t])
			for _, key := range t.NewWork {
				isShown[key] = true
			}
		}
	}
	return firsts
}

// planRecovery adds the second faults to the state, once all single ones have run. It returns those that have yet to run.
func (x *search) planRecovery(ctx context.Context) (pending []*Trial) {
	looking, release := x.untilStopped(ctx)
	defer release()
	runs, pairs := x.follow(looking, x.firstsToFollow(), false) // a saved trial has no history, so each runs again
	for _, run := range runs {
		t := x.state.Trials[slices.IndexFunc(x.state.Trials, func(t *Trial) bool { return t.ID == run.ID() })]
		// A program that fails only at times must not pass by its first chance, nor may a recovery stay untested in silence.
		if run.lacksVerdict() || x.state.hasNewFailure(t, run.Judgment) {
			x.record(t, run.attempt, run.Judgment)
			x.failFast(x.state, t, t.Judgment)
		}
	}
	if looking.Err() != nil {
		x.notePartialPlan()
		return nil
	}
	pairs = items.Without(pairs, func(f plan.Planned) bool {
		return slices.ContainsFunc(slices.Concat(x.state.Trials, x.state.Unselected), func(t *Trial) bool {
			_, isPlanned := x.planned[t]
			return t.ID == f.ID() && (isPlanned || t.Outcome == report.FaultNotRun)
		})
	})
	trials := x.trialsOf(pairs, x.state.Total+len(x.state.Excluded))
	wanted := x.selectPairs(pairs, trials)
	// --continue has added the failures of an earlier plan.
	x.state.Trials = slices.DeleteFunc(x.state.Trials, func(t *Trial) bool {
		return slices.ContainsFunc(wanted, func(f plan.Planned) bool { return f.ID() == t.ID })
	})
	return x.addTrials(wanted, trials)
}

// selectPairs is like selectFrom, for the pairs that only this search has. So they belong to its shard.
func (x *search) selectPairs(pairs []plan.Planned, trials map[string]*Trial) (kept []plan.Planned) {
	own, flags := x.ownFilter(), x.options.flags()
	for _, f := range pairs {
		switch {
		case !own.selects(f) || own.skips(f):
			x.state.Excluded = append(x.state.Excluded, trials[f.ID()])
		case !flags.selects(f) || flags.skips(f):
			x.state.Unselected, x.state.Pairs = append(x.state.Unselected, trials[f.ID()]), x.state.Pairs+1
		default:
			kept, x.state.Pairs = append(kept, f), x.state.Pairs+1
		}
	}
	return kept
}
