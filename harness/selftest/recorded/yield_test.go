package recorded

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/try/verdict"
)

// rowOf returns the row of the fault table that a run injected: see plan.Planned.Key.
func rowOf(o verdict.Outcome) planner.FaultID {
	if o.Fault.Follows != "" {
		return "next-job"
	}
	return planner.FaultID(o.Fault.Key[:strings.IndexAny(o.Fault.Key+" ", " (\n")])
}

// TestYield measures how many bugs each row of the fault table adds to the first round, per run on a broken program. A
// bug that several rows expose is divided among them. The later rounds in plan/rounds.go follow this list.
func TestYield(t *testing.T) {
	requireAll(t)
	t.Parallel()
	runs, bugs := map[planner.FaultID]int{}, map[planner.FaultID]float64{}
	for _, c := range allCases(t) {
		if !c.IsRecorded() || c.Finds(false) == Nothing {
			continue
		}
		v := recordingOf(t, c, false).verdict
		for _, o := range v.Outcomes() {
			runs[rowOf(o)]++
		}
		for _, f := range v.Findings() {
			rows, isFoundEarly := map[planner.FaultID]bool{}, false
			for _, o := range f.Runs {
				rows[rowOf(o)] = true
				isFoundEarly = isFoundEarly || o.Fault.Kind == "" || rowOf(o).IsInFirstRound()
			}
			for row := range rows {
				if !isFoundEarly {
					bugs[row] += 1 / float64(len(rows))
				}
			}
		}
	}
	const prior = 10 // fruitless runs added to each row, so that one case written for a row does not put it first
	yield := func(f planner.Fault) float64 { return 100 * bugs[f.FaultID] / float64(runs[f.FaultID]+prior) }
	rows := items.Filter(planner.Faults, func(f planner.Fault) bool {
		return !f.FaultID.IsInFirstRound() && f.IsOfTry()
	})
	slices.SortStableFunc(rows, func(a, b planner.Fault) int {
		return cmp.Or(cmp.Compare(yield(b), yield(a)), runs[a.FaultID]-runs[b.FaultID])
	})
	text := fmt.Sprintf("%-30s %5s %5s %7s\n", "fault", "runs", "bugs", "yield %")
	for _, f := range rows {
		text += fmt.Sprintf("%-30s %5d %5.1f %7.1f\n", f.FaultID, runs[f.FaultID], bugs[f.FaultID], yield(f))
	}
	expectGolden(t, "testdata/yield.txt", text)
}
