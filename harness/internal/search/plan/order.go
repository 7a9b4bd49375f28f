package plan

import (
	"cmp"
	"fmt"
	"slices"

	"lostreply/harness/internal/faultkind"
)

// This file decides which faults run first. The order never changes the result of a search that runs to its end.

// InTableOrder sorts faults by their row in the fault table, in which plain and frequent causes of bugs come first.
func InTableOrder(all []Planned) []Planned {
	return slices.SortedStableFunc(slices.Values(all), func(a, b Planned) int { return a.index - b.index })
}

// RunOrder returns the indexes of faults that are InTableOrder, in the order in which they should run.
//
// Those of a quick search come first. Among them and among the others, each point gets one fault before any gets two.
// Uncommitted writes and housekeeping get their first when the other points get their second. The repeats of a statement,
// and the kind hold, come last.
func RunOrder(all []Planned) []int {
	ranks, order := make([][]int, len(all)), make([]int, len(all))
	seen := map[string]int{}
	for i, p := range all {
		isLast := p.isRepeat || p.Kind == faultkind.Hold
		point := fmt.Sprintln(p.Site(), p.workload.isReversed, p.workload.after != nil, p.IsQuick(), isLast)
		seen[point]++
		turn := seen[point] + oneIf(p.PointKind == inTransaction || p.isHousekeeping)
		order[i], ranks[i] = i, []int{oneIf(!p.IsQuick()), oneIf(isLast), turn}
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Or(slices.Compare(ranks[a], ranks[b]), a-b) })
	return order
}

func oneIf(condition bool) int {
	if condition {
		return 1
	}
	return 0
}
