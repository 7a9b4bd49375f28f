package plan

import (
	"cmp"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/step"
)

// After a fault, a worker may finish the current job but never take another. It may not LISTEN again after
// reconnecting, or it may retry one bad job forever. The faults in this file submit a second job to detect that.

// thenNextJob ends the description of such a fault.
const thenNextJob = ", then a second job"

func (pl *Plan) hasNextJob() bool {
	return pl.Job.IsAdded() && pl.Job.DiffersEachTime() && pl.hasTwoJobs()
}

func addNextJob(s *Script) {
	s.settle(&step.Settle{Briefly: true})
	s.Mark(history.NextMark)
	s.AddJob(2)
	s.letFinish(s.Job)
}

// OpenWithNextJob adds steps that run one job, optionally advance the clock by pause, and submit a second job. It is
// the fault-free counterpart of a run in which a second job follows a fault.
func (s *Script) OpenWithNextJob(pause time.Duration) {
	s.Open(1)
	if pause > 0 {
		s.AwaitQuiescence()
		s.Pause(pause)
	}
	addNextJob(s)
}

// withNextJob returns variants of some faults in all that afterwards submit a second job, to check that the worker
// still takes work. It covers each injection point and each fault kind at least once. Only the first for each store or
// service runs without --all.
func (pl *Plan) withNextJob(all []Planned) (chosen []Planned) {
	if !pl.hasNextJob() {
		return nil
	}
	all = items.Filter(all, func(p Planned) bool {
		interruptsJob := p.RunKind == oracle.OneJob && p.HoldsPoint() && !p.Family.Overlaps()
		isInFirstWork := !p.Routine && p.PointKind != planner.AtRequest && !p.isLate()
		return interruptsJob && isInFirstWork
	})
	// Prefer outages, which force a reconnect. Crashes come last, because a restart clears any bad in-memory state.
	slices.SortStableFunc(all, func(a, b Planned) int {
		return cmp.Or(
			CompareBools(a.Round == planner.Extra, b.Round == planner.Extra),
			CompareBools(!a.IsOutage(), !b.IsOutage()),
			CompareBools(a.Family == planner.Crash, b.Family == planner.Crash),
			a.row-b.row,
			a.ID-b.ID, // not the severity, so that a new role leaves the choice alone
		)
	})
	nextJob := planner.Row("next-job")
	row := slices.IndexFunc(planner.Faults, func(f planner.Fault) bool { return f.FaultID == nextJob.FaultID })
	kinds, points, servers := map[string]bool{}, map[int]bool{}, map[string]bool{}
	for _, first := range all {
		if kinds[first.Name] && points[first.ID] {
			continue
		}
		p := first
		p.FaultID, p.Name = first.FaultID+"+"+nextJob.FaultID, nextJob.Name
		p.Description = first.Description + thenNextJob
		p.RunKind, p.NeedsClock = oracle.NextJob, nextJob.NeedsClock
		p.Follows, p.row, p.Round = first.Key(), row, planner.LastRound
		p.covers, p.IsRare = coverage{}, false
		if servers[p.To] || first.Round == planner.Extra {
			p.Round = planner.Extra
		}
		kinds[first.Name], points[first.ID], servers[p.To] = true, true, true
		chosen = append(chosen, p)
	}
	return chosen
}

// wordOf returns a token that the call at p contains in every run of the first job, but not for the second job, or ""
// if there is none. If the jobs charge the customers ann and bob, the fake can reject just the calls with "ann".
func (pl *Plan) wordOf(p Point) (best string) {
	count := func(h history.History, word string) (all, with int) {
		for _, op := range h.Calls(p.Event) {
			all++
			if slices.Contains(op.CallWords(), word) {
				with++
			}
		}
		return all, with
	}
	if p.Call == nil || !pl.hasNextJob() {
		return ""
	}
	for _, word := range p.CallWords() {
		one, own := count(pl.Baseline(), word)
		two, shared := count(pl.Calibration.Two, word)
		_, later := count(pl.Calibration.Later, word)
		isOnlyOfFirst, isInEachRun := two > one && shared == own, later == own
		isBetter := cmp.Or(len(word)-len(best), cmp.Compare(best, word)) > 0 // longest first, then alphabetical
		if isOnlyOfFirst && isInEachRun && isBetter {
			best = word
		}
	}
	return best
}

// isOnlyOfFirstJob selects a call that the fake can tell from the second job's call.
func isOnlyOfFirstJob(_ *Plan, p Point) bool { return p.Params.Word != "" }
