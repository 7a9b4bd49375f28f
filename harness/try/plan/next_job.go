package plan

import (
	"cmp"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/step"
)

// A worker may finish the job at hand after a fault, and never take another: it does not listen on its new connection, or it retries
// one bad job for ever. Only a second job shows that.

var nextJob = Fault{FaultName: NextJob, at: atOther, Test: judge.NextJob, NeedsClock: true,
	Words: "has had another fault, and gets a new job some minutes later", shows: "never listens again"}

func (pl *Plan) hasNextJob() bool { return pl.Job.IsAdded() && pl.Job.IsMarked() && pl.hasTwoJobs() }

func addNextJob(s *Script) {
	s.settle(&step.Settle{Briefly: true})
	s.mark(history.NextMark)
	s.AddJob(2)
	s.letFinish(s.Job)
}

// OpenWithNextJob gives the workers two jobs as the fault next-job does, but without a fault, and with a further pause.
func (s *Script) OpenWithNextJob(pause time.Duration) {
	if s.Open(1); pause > 0 {
		s.Rest()
		s.pause(pause)
	}
	addNextJob(s)
}

// withNextJob returns some of the faults once more, with a second job after them: one at each point, and one of each kind.
func (pl *Plan) withNextJob(all []Planned) (chosen []Planned) {
	all = slices.DeleteFunc(slices.Clone(all), func(p Planned) bool {
		return !pl.hasNextJob() || p.Test != judge.OneJob || p.Phase == "" || p.IsRival() || p.Routine ||
			p.Place == atRequest ||
			len(p.pauses) > 0
	})
	// A program that is started again forgets what the fault has done to it, so the other faults show more.
	slices.SortStableFunc(all, func(a, b Planned) int { return CompareBools(a.restarts(), b.restarts()) })
	kinds, points := map[string]bool{}, map[int]bool{}
	for _, needsBoth := range []bool{true, false} {
		for _, first := range all {
			if kinds[first.FaultName] && points[first.ID] || needsBoth && (kinds[first.FaultName] || points[first.ID]) {
				continue
			}
			kinds[first.FaultName], points[first.ID] = true, true
			p := first
			p.Fault, p.Follows, p.Rank, p.Tier = nextJob, first.Key(), 1<<16+len(chosen), Last
			p.at, p.Phase, p.Words = first.at, first.Phase, first.Words+", and later gets another job"
			p.steps = func(s *Script, at Point) {
				first.steps(s, at)
				addNextJob(s)
			}
			chosen = append(chosen, p)
		}
	}
	return chosen
}

func (f Fault) restarts() bool {
	return f.FaultName == Killed || f.FaultName == KilledAfterReply || f.FaultName == Deployment
}

// wordOf returns a word that a call has for the first job in each run, and that the second job's calls lack; or "".
func (pl *Plan) wordOf(p Point) (best string) {
	count := func(h history.History, word string) (all, with int) {
		for _, op := range h.Calls(p.Event) {
			if all++; slices.Contains(op.CallWords(), word) {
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
		two, shared := count(pl.Experiments.Two, word)
		_, later := count(pl.Experiments.Later, word)
		if two > one && shared == own && later == own && cmp.Or(len(word)-len(best), cmp.Compare(best, word)) > 0 {
			best = word
		}
	}
	return best
}

// mayBeRejected selects the first call of each name.
func mayBeRejected(pl *Plan, p Point) bool {
	return p.word != "" && !p.Routine && !p.Call.ByBuyer &&
		!slices.ContainsFunc(
			pl.Points,
			func(other Point) bool { return other.Event == p.Event && other.ID < p.ID && !other.Routine },
		)
}

func reject(s *Script, p Point) {
	s.openAfter("reject", &step.Reject{Call: text(p.Event), With: text(p.word)})
	addNextJob(s)
}
