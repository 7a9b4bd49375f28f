package inject

import (
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/try/baseline"
	"lostreply/harness/internal/try/trytest"
	"lostreply/harness/internal/try/verdict"
)

func TestOnlyTheCalibrationOfALikelyPassIsPostponed(t *testing.T) {
	valid, twice, violating := trytest.Charging(1), trytest.Charging(2), trytest.Charging(1)
	violating.History.Invariants = []history.Invariant{{Name: "no overdraft", Violations: 1}}
	for name, c := range map[string]struct {
		first, second verdict.Observation
		round         planner.Round
		want          bool
	}{
		"both runs seem valid":     {valid, valid, planner.FirstRound, true},
		"the first is suspect":     {twice, valid, planner.FirstRound, false},
		"the second is suspect":    {valid, twice, planner.FirstRound, false},
		"an invariant is violated": {valid, violating, planner.FirstRound, false},
		"the code has changed":     {valid, valid, planner.AtChange, false},
		"the fault failed before":  {valid, valid, planner.FailedBefore, false},
	} {
		j := jobWithInterleavings(t, c.round, c.first, c.second)
		j.decide(false, false)
		if next := j.waiting(); len(next) != 1 || next[0].isInLaterRound() != c.want {
			t.Errorf("%s: %d runs wait, want one with postponed=%t", name, len(next), c.want)
		}
		j.decide(true, false)
		if isDropped := len(j.outOfTime) == 2; isDropped != c.want || j.verdict.Status() == verdict.Passed {
			t.Errorf("%s: after --time, the status is %v, and %q are not tested", name, j.verdict.Status(), j.outOfTime)
		}
	}
}

// jobWithInterleavings returns a job for which the given interleavings and both serial orders have run.
func jobWithInterleavings(t *testing.T, round planner.Round, runs ...verdict.Observation) *jobState {
	t.Helper()
	f := newFixture(t)
	q := newQueue(f.input())
	if err := q.replan(t.Context(), []baseline.Job{f.job}); err != nil {
		t.Fatal(err)
	}
	j, orders := q.jobs[0], []oracle.CalibrationRun{{With: "other"}, {With: "other", RivalFirst: true}}
	for _, order := range orders {
		j.runs[verdict.CalibrationPrefix+order.String()] = trytest.Charging(1)
	}
	j.input.Faults = nil
	for i, run := range runs {
		j.chosen[i].Round = round
		each := verdict.FaultOf(j.plan, j.chosen[i])
		each.Judged = oracle.JudgedRun{RunKind: oracle.Interleaving, Orders: orders}
		j.input.Faults, j.runs[each.Key] = append(j.input.Faults, each), run
	}
	return j
}
