package plan

import (
	"cmp"
	"slices"
)

// inTurn puts faults into the order in which they are tried, as there may be time for only the first:
//
//  1. Each request of the job has its turn before any has a second.
//  2. Within a request, the faults around money come first, and then those around other results: see weigh.
//  3. Among those, the kills in a window come first: there, work exists only in memory. Then each kind has its turn
//     before any has a second, in the order of the list.
//
// Faults at points that may be no part of the job come last, with those that only repeat another. But a request that only
// prepares the job gets one turn too.
func inTurn(all []Planned) []Planned {
	slices.SortStableFunc(all, func(a, b Planned) int {
		return cmp.Or(a.dullness/dull-b.dullness/dull, int(b.stake-a.stake), CompareBools(!a.isInWindow(), !b.isInWindow()), a.turn-b.turn)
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

// stake is what a fault at a point puts at risk.
type stake int

const (
	otherData stake = iota
	aResult
	money
)

// weigh sets the stake of each point. A call is at risk from its worker's last lasting write before it to the first one after it.
// A request or the job as a whole has the highest stake of its points.
func weigh(points []Point, ofPoint func(Point) stake) {
	for i, p := range points {
		own := ofPoint(p)
		points[i].stake = max(p.stake, own)
		for _, direction := range []int{-1, 1} {
			// The write of a transaction only lasts with its commit.
			goesOn := p.IsCall() || p.Place == inTransaction && direction > 0
			for at := i + direction; goesOn && at >= 0 && at < len(points); at += direction {
				if other := &points[at]; other.Place != atStoreRead && other.WorkerID == p.WorkerID && other.JobRequest == p.JobRequest {
					other.stake, goesOn = max(other.stake, own), other.Place != AtWrite
				}
			}
		}
	}
	for i, p := range points {
		for _, other := range points {
			if p.Place >= atRequest && !p.isRead() && (p.JobRequest == nil || p.JobRequest == other.JobRequest) {
				points[i].stake = max(points[i].stake, other.stake)
			}
		}
	}
}

// stakeAt returns what the operation of a point changes itself.
func (pl *Plan) stakeAt(p Point) stake {
	switch {
	case p.IsCall() && pl.model().HasAmounts(p.Event):
		return money
	case p.IsCall() || p.takesJob || p.endsPolling || p.Handling != "" ||
		slices.ContainsFunc(p.Writes, func(table string) bool { return pl.model().MayBeResult(p.To + "." + table) }):
		return aResult
	}
	return otherData
}

// isRedundant reports whether a fault at a point is likely to show the same as one at an earlier point, or as another kind.
func (f Fault) isRedundant(p Point, points []Point) bool {
	earlier := slices.DeleteFunc(slices.Clone(points), func(o Point) bool {
		return o.WorkerID != p.WorkerID || o.ID >= p.ID || o.Routine || o.Place >= atRequest
	})
	slices.SortFunc(earlier, func(a, b Point) int { return b.ID - a.ID })
	switch {
	case f.FaultName == readOnly:
		return p.Place == AtWrite // store-down has that point too
	case f.IsRival() && p.Place == inTransaction: // a rival sees nothing new between the first write and the commit
		return len(p.Writes) == 0 || len(earlier) > 0 && earlier[0].Place == inTransaction && len(earlier[0].Writes) > 0
	case p.stake > otherData || p.Place != AtWrite:
		return false
	case !p.Transactional: // such as the keys of a cache
		return len(earlier) > 0 && earlier[0].To == p.To && earlier[0].Verb == p.Verb
	}
	// Such as the lines of a log.
	return p.Verb == "insert" && len(slices.DeleteFunc(earlier, func(o Point) bool { return o.Command != p.Command })) >= maxPointsPerShape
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
