package try

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/scenario"
	"lostreply/harness/step"
)

// fault is one way to disturb a worker: where it applies, its steps, and its words.
type fault struct {
	name string
	at   place
	// phase is Request before the other side has done anything, and Reply when it is done but the worker has no reply.
	phase history.Phase
	// steps adds the steps that follow the breakpoint. For atJob, it adds all steps.
	steps func(s *script, p point)
	// words say what happens to the worker.
	words string
}

// The names of the faults that advice depends on.
const (
	killed       = "killed"
	lostReply    = "lost-reply"
	cutOff       = "cut-off"
	secondWorker = "second-worker"
	lateCommit   = "late-commit"
)

// faults are all that are tried, the most harmful first. To add one, add it here.
var faults = []fault{
	{killed, atCall, history.Reply, kill(downtime), "is killed before the reply arrives"},
	{lostReply, atCall, history.Reply, sever, "never gets the reply"},
	{secondWorker, atCall, history.Request, overtake, "is slow here, and a second worker starts"},
	{lostReply, atWrite, history.Reply, sever, "loses its connection, and does not hear that this is saved"},
	{killed, atWrite | atRoutine, history.Reply, kill(0), "is killed before it hears that this is saved"},
	{secondWorker, atWrite | atRoutine | inTransaction, history.Request, overtake,
		"is slow here, and a second worker starts"},
	{killed, atCall, history.Request, kill(0), "is killed before this arrives"},
	{cutOff, atCall, history.Request, sever, "loses its connection before this arrives"},
	{cutOff, atWrite, history.Request, sever, "loses its connection before this is saved"},
	{lateCommit, atJob, "", commitLate, "gets two jobs that commit in reverse order"},
}

// noFault is the run with two jobs, which may have a finding by itself.
var noFault = planned{fault: fault{at: atJob, words: "gets two jobs", steps: func(s *script, _ point) { s.openTwo() }}}

// downtime takes a killed worker into the next day: see startOfRuns.
const downtime = 15 * time.Minute

// kill kills the worker, and starts it again after a while.
func kill(down time.Duration) func(*script, point) {
	return func(s *script, p point) {
		s.add("kill", &step.Kill{Target: target(p)})
		if down > 0 {
			s.pause(down)
		}
		// A start step gives up on a server that fails to start, but settle goes on to a verdict.
		if start := s.startOf(p.Worker); !s.job.requests {
			s.add("start", &start)
		}
	}
}

func sever(s *script, p point) {
	cut := &step.Sever{}
	cut.Target = target(p)
	s.add("sever", cut)
}

// overtake lets a second worker do all that it can while the first one is held.
func overtake(s *script, p point) {
	second := s.startOf(p.Worker)
	second.As = scenario.Names{text(secondOf(p.Worker))}
	if s.add("start", &second); s.job.once { // its run is a job too, which must be done in the end
		s.extra = second.As
	}
	s.add("wait", &step.Wait{Rest: true}) // while an event is held, that lets too little time pass to expire a lease
	s.add("release", &step.Release{HeldEvent: step.HeldEvent{Target: target(p)}})
}

func secondOf(worker string) string { return worker + "-2" }

// commitLate adds two jobs, and commits the second before the first. A worker that looks only for higher ids than it
// has seen never finds the first job.
func commitLate(s *script, p point) {
	const session = "early"
	if s.job.command == "" {
		s.add("sql", &step.SQL{Session: session, Run: "begin; " + s.job.sql[0]})
		s.add("sql", &step.SQL{Run: s.job.sql[1]})
	} else {
		s.add("start", s.sender(1))
		s.add("breakpoint", &step.Breakpoint{
			Worker: scenario.Names{text(jobProgram)}, Event: text(history.CommitName), Nth: p.nth,
			Phase: string(history.Request),
		})
		s.add("start", s.sender(2))
		s.rest()
	}
	s.startWorkers()
	if s.rest(); s.job.command == "" {
		s.add("sql", &step.SQL{Session: session, Run: "commit"})
	} else {
		s.add("release", &step.Release{HeldEvent: step.HeldEvent{Target: step.Target{Worker: text(jobProgram)}}})
	}
}

func target(p point) step.Target { return step.Target{Worker: text(p.Worker)} }

// jobPoint returns the point atJob, if two jobs can be added in transactions, and leave more than one. Its nth is the
// COMMIT with which the --job command adds the job: its last one.
func (t *trial) jobPoint() (p point, ok bool) {
	p = point{Operation: &history.Operation{WorkerID: history.WorkerID{Worker: nameOf(t.job.workers[0])}}, place: atJob}
	for _, op := range t.clean().Operations {
		if op.Worker == jobProgram && op.Has(history.CommitName) && isChange(op) {
			p.nth++
		}
	}
	inTransactions := t.job.command == "" && t.job.sql[0] != "" || p.nth > 0 && t.job.sql[0] == "" && !t.job.requests
	return p, inTransactions && t.twoJobs != nil && len(judge.Records(t.twoJobs.History)) > len(judge.Records(t.clean()))
}

// planned is a fault at one point.
type planned struct {
	fault
	point
}

// write adds the fault's steps to a script, with its breakpoint at a phase.
func (p planned) write(s *script, phase string) {
	if p.at != atJob {
		s.holdAt(p.point, phase)
	}
	p.steps(s, p.point)
}

// String returns a text such as "worker, at POST /charges: is killed before the reply arrives".
func (p planned) String() string {
	where := p.event
	switch {
	case p.at == atJob:
		return "the worker: " + p.words
	case p.place == atCall:
		where = p.Label()
	}
	if p.nth > 1 {
		where += fmt.Sprintf(" (occurrence %d)", p.nth)
	}
	return fmt.Sprintf("%s, at %s: %s", p.Worker, where, p.words)
}

// plan chooses the faults, the most harmful first.
func (t *trial) plan() []planned {
	points := t.points
	if p, ok := t.jobPoint(); ok {
		points = append(slices.Clone(points), p)
	}
	var all []planned
	for _, f := range faults {
		for _, p := range points {
			// Where each run is a job, a second worker is compared with two runs.
			if f.at&p.place != 0 && (f.name != secondWorker || !t.job.once || t.twoJobs != nil) {
				all = append(all, planned{f, p})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b planned) int { return cmp.Compare(a.dullness, b.dullness) })
	all = t.inShard(all)
	if limit := t.MaxFaults; limit > 0 && limit < len(all) {
		t.say("trying %d of %d faults, the most harmful ones (--max-faults 0 tries all)", limit, len(all))
		t.notTested = append(t.notTested, fmt.Sprintf("%d less harmful faults (--max-faults 0)", len(all)-limit))
		all = all[:limit]
	} else {
		t.say("trying %d faults, such as crashes and lost replies", len(all))
	}
	if t.ListFaults {
		for _, each := range all {
			t.say("  %s", each)
		}
	}
	return all
}

// inShard returns the faults of the shard. It selects them by a hash, not by their position in the list: a worker with
// several connections does things in another order on each machine.
func (o Options) inShard(all []planned) []planned {
	if o.Shards == 0 {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), func(p planned) bool {
		sum := sha256.Sum256(fmt.Append(nil, p.Worker, p.event, p.nth, p.name, p.phase))
		return int(binary.BigEndian.Uint32(sum[:]))%o.Shards != o.Shard-1
	})
}
