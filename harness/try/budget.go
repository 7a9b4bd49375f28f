package try

import (
	"cmp"
	"slices"
)

// inTurn puts faults into the order in which they are tried, as there may be time for only the first:
//
//  1. Each request of the job has its turn before any has a second.
//  2. Within a request, the kills in a window come first: there, work exists only in memory.
//  3. Then each kind has its turn before any has a second, in the order of the list.
//
// Faults at points that may be no part of the job come last. But a request that only prepares the job gets one turn too.
func inTurn(all []planned) []planned {
	slices.SortStableFunc(all, func(a, b planned) int {
		return cmp.Or(a.dullness/dull-b.dullness/dull, compareBools(!a.isInWindow(), !b.isInWindow()), a.turn-b.turn)
	})
	rounds := map[*request]int{}
	for i := range all {
		p := &all[i]
		p.rank = rounds[p.request]
		if rounds[p.request]++; p.dullness >= dull && (p.request == nil || p.rank > 0) {
			p.rank += len(all)
		}
	}
	slices.SortStableFunc(all, func(a, b planned) int { return a.rank - b.rank })
	for i := range all {
		all[i].rank = i
	}
	return all
}

// failedFirst moves the faults with these keys to the front, and returns how many it has found. Their ranks stay, so
// the same run tells a finding in each try.
func failedFirst(all []planned, keys []string) (count int) {
	isNew := func(p planned) bool { return !slices.Contains(keys, p.key()) }
	slices.SortStableFunc(all, func(a, b planned) int { return compareBools(isNew(a), isNew(b)) })
	for count < len(all) && !isNew(all[count]) {
		count++
	}
	return count
}

func (p planned) isInWindow() bool { return p.window != nil && p.window(p.point) }

// The windows.

func isBeforeCommit(p point) bool { return p.isBeforeCommit }

func isBeforeCall(p point) bool { return p.isBeforeCall }

func isAfterSuccess(p point) bool { return p.isAfterSuccess }
