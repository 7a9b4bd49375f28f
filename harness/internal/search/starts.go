package search

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/search/plan"
)

// This file decides which runs get restored programs, and whether to believe them: see package snapshot.

// Starts says how the programs of a search start before the fault.
type Starts int

const (
	// StartsByCost restores them if the search is long enough to win back the two runs that this takes.
	StartsByCost Starts = iota
	// StartsCold never restores them.
	StartsCold
	// StartsRestored does so in any search.
	StartsRestored
)

// minRestoredRuns is how many runs it takes to win back the two, if a start is a third of a run.
const minRestoredRuns = 8

// sharing is the state of a search's images. The search's mutex guards it while faults run.
type sharing struct {
	starts *prepare.Starts
	isOn   bool
	// seenCold has the failures that a cold run has had.
	seenCold map[failureKind]bool
}

// failureKind tells the failures apart of which each needs a cold run.
type failureKind struct {
	line    LineID
	shape   string
	isKnown bool
}

// shareStarts records the starts of the programs, and turns them on if a run that restores them matches the baseline.
func (x *search) shareStarts(ctx context.Context, runs int) {
	isWorthwhile := runs >= minRestoredRuns && x.canLocate.Load()
	isWanted := x.options.Starts == StartsRestored
	if x.options.Starts == StartsByCost {
		isWanted = isWorthwhile
	}
	hasFixedClock := !x.baseline.History.RealTime && !x.start.IsZero()
	if runs == 0 || !isWanted || !hasFixedClock {
		return
	}
	starts, err := x.executor.NewStarts()
	if err != nil {
		x.noteCold(err.Error())
		return
	}
	x.sharing = sharing{starts: starts, seenCold: map[failureKind]bool{}}
	var recorded, restored fixture.Measures
	runner.UntilSettling(ctx, runner.Hooks{Starts: prepare.SharedStarts{Starts: starts, Records: true}, Measured: &recorded},
		func(ctx context.Context, hooks runner.Hooks) {
			x.runOnce(ctx, x.scenarioOf(x.workload.Baseline()), hooks)
		})
	why := recorded.Images.Damage
	if why == "" && len(recorded.Images.Workers) > 0 {
		hooks := runner.Hooks{Starts: prepare.SharedStarts{Starts: starts}, Measured: &restored, KeepSecrets: true}
		trial := x.runOnce(ctx, x.scenarioOf(x.workload.Baseline()), hooks)
		why = x.whyUnlikeBaseline(trial, restored)
	}
	switch refusals := slices.Concat(recorded.Images.Refusals, restored.Images.Refusals); {
	case ctx.Err() != nil:
	case why != "":
		x.noteCold(why)
	case len(refusals) > 0:
		x.state.Notes = append(x.state.Notes, x.secrets.Redact("each run starts this program cold, which is slower: "+refusals[0]))
		fallthrough
	default:
		x.sharing.isOn = len(restored.Images.Workers) > 0
	}
}

func (x *search) noteCold(why string) {
	x.state.Notes = append(x.state.Notes, x.secrets.Redact("each run starts its programs cold, which is slower: "+why))
}

// whyUnlikeBaseline compares a restored run without a fault with the baseline. The verdict alone would not show a damaged
// process that its parent replaces.
func (x *search) whyUnlikeBaseline(restored report.Result, measures fixture.Measures) string {
	const prefix = "after a restore, "
	own, cold := x.outcomeOf(restored, 0, plan.Review{}), x.state.Baseline.Judgment
	if measures.Images.Damage != "" {
		return measures.Images.Damage
	}
	if !own.failsLike(cold) {
		return prefix + "the run without a fault has another outcome"
	}
	for _, counts := range [][2]map[string]int{
		{x.baselineMeasures.Lifecycle, measures.Lifecycle}, {activityOf(x.baseline.History), activityOf(restored.History)},
	} {
		either := slices.AppendSeq(slices.Collect(maps.Keys(counts[0])), maps.Keys(counts[1]))
		for _, what := range slices.Sorted(slices.Values(either)) {
			if counts[0][what] != counts[1][what] {
				return fmt.Sprintf("%s%s %d times, and not %d", prefix, what, counts[1][what], counts[0][what])
			}
		}
	}
	return ""
}

// activityOf counts the calls of a run, and has 1 for each distinct query. Two cold runs differ in how often they repeat one, as
// they poll, wake each other and set up connections.
func activityOf(h history.History) map[string]int {
	counts := map[string]int{}
	for _, op := range h.Operations {
		what := fmt.Sprintf("%s sends %s to %s", op.Worker, op.Verb, op.To)
		if op.Kind == history.ServiceCall {
			counts[what]++
		} else {
			counts[fmt.Sprintf("%s (%s)", what, history.Fingerprint([]*history.Operation{op}))] = 1
		}
	}
	return counts
}

// failsLike reports whether two runs have the same outcome, and fail in the same lines.
func (r Judgment) failsLike(other Judgment) bool {
	return r.Outcome == other.Outcome &&
		slices.EqualFunc(r.Failures, other.Failures, func(a, b Failure) bool { return a.Line == b.Line })
}

// runRestored is like runOnceWith, but restores the programs if the search does so. It falls back on a cold run if the restored
// one has no verdict, or a failure that no cold run has had.
func (x *search) runRestored(ctx context.Context, fault plan.Planned, t *Trial) (attempt, Judgment) {
	x.mutex.Lock()
	isOn := x.sharing.isOn
	x.mutex.Unlock()
	if !isOn {
		return x.runOnceWith(ctx, fault, nil)
	}
	run, restored := x.runOnceWith(ctx, fault, x.sharing.starts)
	isSound := run.measures.Images.Damage == "" && restored.Outcome != report.FaultInconclusive
	if restored.Outcome == report.FaultNotRun || isSound && !x.needsColdRun(t, restored) {
		return run, restored
	}
	run, cold := x.runOnceWith(ctx, fault, nil)
	x.mutex.Lock()
	defer x.mutex.Unlock()
	for _, f := range cold.Failures {
		x.sharing.seenCold[x.state.kindOf(t, f)] = true
	}
	if isSound && cold.Outcome != report.FaultNotRun && !cold.failsLike(restored) && x.sharing.isOn {
		x.sharing.isOn = false
		x.noteCold("a fault had another outcome after a restore, so the earlier ones ran again: " + t.Text)
		x.forgetRestored()
	}
	return run, cold
}

func (x *search) needsColdRun(t *Trial, r Judgment) bool {
	x.mutex.Lock()
	defer x.mutex.Unlock()
	return r.IsRestored &&
		slices.ContainsFunc(r.Failures, func(f Failure) bool { return !x.sharing.seenCold[x.state.kindOf(t, f)] })
}

func (s *State) kindOf(t *Trial, f Failure) failureKind {
	return failureKind{f.Line, f.Value.Shape(s.Start), len(s.entriesFor(t, f)) > 0}
}

// forgetRestored drops the outcomes of all restored runs. It needs x.mutex.
func (x *search) forgetRestored() {
	for _, t := range items.Filter(x.state.Trials, func(t *Trial) bool { return t.IsRestored }) {
		t.Judgment = Judgment{Outcome: report.FaultNotRun}
		delete(x.runs, t)
	}
}

// endSharing frees the images. All later runs are cold.
func (x *search) endSharing() {
	_ = x.sharing.starts.Close() // the keeper removes what is left
	x.sharing = sharing{}
}

// runFaults runs the trials that pending returns. If restored runs turn out to differ from cold ones, it runs theirs again.
func (x *search) runFaults(ctx context.Context, pending func() []*Trial) {
	wasOn := x.sharing.isOn
	x.runAll(ctx, x.failuresFirst(pending()))
	if wasOn && !x.sharing.isOn {
		x.runAll(ctx, x.state.with(report.FaultNotRun))
	}
}
