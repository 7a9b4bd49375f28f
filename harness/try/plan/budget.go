package plan

import (
	"cmp"
	"slices"

	"lostreply/harness/propose"
)

// Tier orders the faults of several jobs: all of a lower tier come first.
type Tier int

// The tiers.
const (
	AtChange  Tier = iota - 2 // a pull request needs it: see ChangedFirst
	HasHarmed                 // in the last try
	Usual
	Last // it is unlikely to show something new
)

// inTurn puts faults into the order in which they are tried, as there may be time for only the first:
//
//  1. A fault that the baseline calls for comes at once.
//  2. Each request of the job has its turn before any has a second.
//  3. Within a request, the kills in a window come first: there, work exists only in memory. Then each kind has its turn
//     before any has a second, in the order of the list. The faults around money are one turn ahead: see weigh.
//
// Last come the faults at a table that only logs, at points that may be no part of the job, and those that only repeat
// another. But each request gets one turn.
func inTurn(all []Planned) []Planned {
	turn := func(p Planned) int {
		if p.isInWindow() {
			p.turn = -1
		}
		return p.turn - int(p.stake)
	}
	slices.SortStableFunc(all, func(a, b Planned) int {
		return cmp.Or(
			a.dullness/dull-b.dullness/dull,
			CompareBools(a.stake == otherData, b.stake == otherData),
			turn(a)-turn(b),
			int(b.stake-a.stake),
		)
	})
	hasResult := slices.ContainsFunc(all, func(p Planned) bool { return p.stake > otherData })
	rounds := map[*JobRequest]int{}
	for i := range all {
		p := &all[i]
		p.Rank = rounds[p.JobRequest]
		rounds[p.JobRequest]++
		switch hasHadTurn := p.JobRequest == nil || p.Rank > 0; {
		case p.isCalledFor && p.turn == 0:
			p.Rank = -1
		case hasHadTurn && p.dullness >= dull:
			p.Rank, p.Tier = p.Rank+2*len(all), Last
		case hasHadTurn && p.stake == otherData && hasResult:
			p.Rank, p.Tier = p.Rank+len(all), Last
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
				if other := &points[at]; other.Place != atStoreRead && other.WorkerID == p.WorkerID &&
					other.JobRequest == p.JobRequest &&
					(p.IsCall() || other.To == p.To) {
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
	model := pl.model()
	isResult := func(table string) bool { return model.OfGroup(p.To+"."+table) < propose.Rest }
	booksMoney := func(table string) bool { return isResult(table) && model.HasAmounts(p.To+"."+table) }
	hasJob := func(table string) bool { return model.CameWithJob(p.To + "." + table) }
	movesJob := p.takesJob || p.endsPolling || p.Handling != "" || slices.ContainsFunc(p.Writes, hasJob)
	switch {
	case p.IsCall() && model.OfGroup(p.Event) == propose.Money, slices.ContainsFunc(p.Writes, booksMoney):
		return money
	case p.IsCall(), movesJob, slices.ContainsFunc(p.Writes, isResult):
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
	return p.Verb == "insert" &&
		len(slices.DeleteFunc(earlier, func(o Point) bool { return o.Command != p.Command })) >= maxPointsPerShape
}

// FailedFirst moves the faults with these keys to the front, and returns how many it has found. Their ranks stay, so
// the same run tells a finding in each try.
func FailedFirst(all []Planned, keys []string) (count int) {
	isNew := func(p Planned) bool { return !slices.Contains(keys, p.Key()) }
	slices.SortStableFunc(all, func(a, b Planned) int { return CompareBools(isNew(a), isNew(b)) })
	for count < len(all) && !isNew(all[count]) {
		all[count].Tier = HasHarmed
		count++
	}
	return count
}

func (p Planned) isInWindow() bool { return p.window != nil && p.window(p.Point) }

// The windows.

func isBeforeCommit(p Point) bool { return p.isBeforeCommit }

func holdsWork(p Point) bool { return p.isBeforeCall || p.endsPolling }

func isAfterSuccess(p Point) bool { return p.isAfterSuccess }
