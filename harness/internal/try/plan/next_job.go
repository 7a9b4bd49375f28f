package plan

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/runner/step"
)

// After a fault, a worker may finish the current job but never take another. It may not LISTEN again after
// reconnecting, or it may retry one bad job forever. The faults in this file submit a second job to detect that.

var (
	nextJob = Fault{
		FaultID: "next-job", Name: "next-job", scope: onlyInTry,
		at: atOther, end: nextJobComes,
		Description: "another fault, then a second job",
		typicalBug:  "never listens for work again",
	}
	nextJobComes = action{
		func(s *Script, _ Point) { addNextJob(s) },
		Traits{RunKind: oracle.NextJob, NeedsClock: true},
	}
	permanentlyRejected = action{reject, Traits{Family: Refusal, RunKind: oracle.NextJob}}
)

func (pl *Plan) hasNextJob() bool {
	return pl.Job.IsAdded() && pl.Job.DiffersEachTime() && pl.hasTwoJobs()
}

func addNextJob(s *Script) {
	s.settle(&step.Settle{Briefly: true})
	s.mark(history.NextMark)
	s.AddJob(2)
	s.letFinish(s.Job)
}

// OpenWithNextJob adds steps that run one job, optionally advance the clock by pause, and submit a second job. It is
// the fault-free counterpart of a run in which a second job follows a fault.
func (s *Script) OpenWithNextJob(pause time.Duration) {
	s.Open(1)
	if pause > 0 {
		s.AwaitQuiescence()
		s.pause(pause)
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
	all = slices.DeleteFunc(slices.Clone(all), func(p Planned) bool {
		interruptsJob := p.RunKind == oracle.OneJob && p.holdsPoint() && !p.Family.Overlaps()
		isInFirstWork := !p.Routine && p.PointKind != atRequest && !p.isLate()
		return !interruptsJob || !isInFirstWork
	})
	// Prefer outages, which force a reconnect. Crashes come last, because a restart clears any bad in-memory state.
	slices.SortStableFunc(all, func(a, b Planned) int {
		return cmp.Or(
			CompareBools(a.Round == Extra, b.Round == Extra),
			CompareBools(!a.breaksConnections(), !b.breaksConnections()),
			CompareBools(a.Family == Crash, b.Family == Crash),
			a.row-b.row,
			a.ID-b.ID, // not the severity, so that a new role leaves the choice alone
		)
	})
	row := slices.IndexFunc(Faults, func(f Fault) bool { return f.FaultID == nextJob.FaultID })
	kinds, points, servers := map[string]bool{}, map[int]bool{}, map[string]bool{}
	for _, first := range all {
		if kinds[first.Name] && points[first.ID] {
			continue
		}
		p := first
		p.Name, p.typicalBug, p.Description = nextJob.Name, nextJob.typicalBug, first.Description+", then a second job"
		p.FaultID = first.FaultID + "+" + nextJob.FaultID
		p.meanwhile, p.end = first.actions(), nextJobComes
		p.Fault, p.Follows, p.row, p.Round = p.withTraits(), first.Key(), row, LastRound
		p.covers, p.IsRare = coverage{}, false
		if servers[p.To] || first.Round == Extra {
			p.Round = Extra
		}
		kinds[first.Name], points[first.ID], servers[p.To] = true, true, true
		chosen = append(chosen, p)
	}
	return chosen
}

// breaksConnections reports whether the fault is an outage, after which the worker must reconnect.
func (p Planned) breaksConnections() bool { return p.Family == Network && len(p.meanwhile) > 0 }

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

// mayBeRejected selects the first call to each endpoint, if the fake can tell it from the second job's call.
// A search has no second job, so its checks must say what a rejection may leave behind.
func mayBeRejected(pl *Plan, p Point) bool {
	if p.params.word == "" && pl.search == nil {
		return false
	}
	return !p.Routine && !p.Call.ByBuyer && pl.isFirstOfItsName(p)
}

func reject(s *Script, p Point) {
	s.openAfter("reject", &step.Reject{Call: text(p.Event), With: text(p.params.word)})
	if s.Job.workload == nil {
		addNextJob(s)
	}
}

// rejectsOneCall adjusts p in a search, so that the service rejects only its call. That takes a token from the scenario's
// text which no other call with that name contains. Without one, the service rejects them all.
func rejectsOneCall(pl *Plan, p Point) Point {
	if pl.search == nil {
		return p
	}
	written := history.WordsOf(strings.Join(pl.search.scenario.Source, "\n"))
	for _, word := range p.CallWords() {
		isShared := slices.ContainsFunc(pl.Baseline().Calls(p.Event), func(other *history.Operation) bool {
			return other.ID != p.ID && slices.Contains(other.CallWords(), word)
		})
		isBetter := cmp.Or(len(word)-len(p.params.word), cmp.Compare(p.params.word, word)) > 0
		if slices.Contains(written, word) && !isShared && isBetter {
			p.params.word = word
		}
	}
	return p
}
