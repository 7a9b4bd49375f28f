package plan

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
func inTurn(all []Planned) []Planned {
	slices.SortStableFunc(all, func(a, b Planned) int {
		return cmp.Or(a.dullness/dull-b.dullness/dull, CompareBools(!a.isInWindow(), !b.isInWindow()), a.turn-b.turn)
	})
	rounds := map[*JobRequest]int{}
	for i := range all {
		p := &all[i]
		p.Rank = rounds[p.JobRequest]
		rounds[p.JobRequest]++
		if p.dullness >= dull && (p.JobRequest == nil || p.Rank > 0) {
			p.Rank += len(all)
		}
	}
	slices.SortStableFunc(all, func(a, b Planned) int { return a.Rank - b.Rank })
	for i := range all {
		all[i].Rank = i
	}
	return all
}

// FailedFirst moves the faults with these keys to the front, and returns how many it has found. Their ranks stay, so
// the same run tells a finding in each try.
func FailedFirst(all []Planned, keys []string) (count int) {
	isNew := func(p Planned) bool { return !slices.Contains(keys, p.Key()) }
	slices.SortStableFunc(all, func(a, b Planned) int { return CompareBools(isNew(a), isNew(b)) })
	for count < len(all) && !isNew(all[count]) {
		count++
	}
	return count
}

func (p Planned) isInWindow() bool { return p.window != nil && p.window(p.Point) }

// The windows.

func isBeforeCommit(p Point) bool { return p.isBeforeCommit }

func holdsWork(p Point) bool { return p.isBeforeCall || p.endsPolling }

func isAfterSuccess(p Point) bool { return p.isAfterSuccess }
