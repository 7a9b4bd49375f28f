package plan

import (
	"cmp"
	"fmt"
	"slices"
)

// This file decides which faults run first. The order never changes the result of a search that runs to its end.

const (
	// plainHold is the row that delays an operation for nobody in particular. It rarely finds what no other row finds.
	plainHold FaultID = "plain-hold"
	// crashAfterCommit is the only row that is quick at a change of the schema.
	crashAfterCommit FaultID = "crash-after-commit"
	// declinedCall is the only row with a compensation that holds an operation.
	declinedCall FaultID = "declined-call"
)

// InTableOrder sorts faults by their row in the fault table, in which plain and frequent causes of bugs come first.
func InTableOrder(all []Planned) []Planned {
	return slices.SortedStableFunc(slices.Values(all), func(a, b Planned) int { return a.index - b.index })
}

// RunOrder returns the indexes of faults that are InTableOrder, in the order in which they should run.
//
// Those of a quick search come first. Among them and among the others, changes of the schema, the repeats of a statement and
// the plain holds come last. Within each of these four stages, points and kinds take turns: see inTurns.
func RunOrder(all []Planned) (order []int) {
	var stages [4][]int
	for i, p := range all {
		isLast := p.isRepeat || p.changesSchema || p.FaultID == plainHold
		stage := 2*oneIf(!p.IsQuick()) + oneIf(isLast)
		stages[stage] = append(stages[stage], i)
	}
	for _, stage := range stages {
		order = append(order, inTurns(all, stage)...)
	}
	return order
}

// inTurns orders the indexes of some faults. The next is at a point that has had the fewest runs, and then of the kind that
// has had the fewest. The table decides a tie. Uncommitted writes and housekeeping count as if they had had one run.
func inTurns(all []Planned, left []int) (order []int) {
	points := map[int]string{}
	runsOfPoint := map[string]int{}
	runsOfKind := map[string]int{}
	for _, i := range left {
		p := all[i]
		points[i] = fmt.Sprintln(p.Site(), p.workload.isReversed, p.workload.after != nil)
	}
	turnOf := func(i int) int {
		p := &all[i]
		return runsOfPoint[points[i]] + oneIf(p.PointKind == inTransaction || p.isHousekeeping)
	}
	for len(left) > 0 {
		next := slices.MinFunc(left, func(a, b int) int {
			return cmp.Or(turnOf(a)-turnOf(b), runsOfKind[all[a].Kind]-runsOfKind[all[b].Kind])
		})
		order = append(order, next)
		left = slices.DeleteFunc(left, func(i int) bool { return i == next })
		runsOfPoint[points[next]]++
		runsOfKind[all[next].Kind]++
	}
	return order
}

func oneIf(condition bool) int {
	if condition {
		return 1
	}
	return 0
}
