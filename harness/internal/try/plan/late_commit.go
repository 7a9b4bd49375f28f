package plan

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// This file defines the late-commit faults, in which rows commit out of ID order. If order 2 commits before order 1, a
// worker that polls only for IDs above the highest one it has seen never finds order 1.

// earlySession names the SQL session whose open transaction delays the first job.
const earlySession = "early"

// commitLate submits two jobs, and commits the second before the first.
func commitLate(s *Script, p Point) {
	if s.Job.Command == "" {
		s.runSQL(earlySession, "begin; "+s.Job.SQL[0])
		s.runSQL("", s.Job.SQL[1])
	} else {
		s.Add("start", s.sender(1))
		s.Add("breakpoint", &step.Breakpoint{
			Worker: scenario.Names{text(JobProgram)}, Event: text(history.CommitName), Nth: p.Nth,
			Phase: string(history.Request),
		})
		s.Add("start", s.sender(2))
		s.AwaitQuiescence()
	}
	s.StartWorkers()
	s.AwaitQuiescence()
	if s.Job.Command == "" {
		s.runSQL(earlySession, "commit")
	} else {
		s.Add("release", &step.Release{HeldEvent: step.HeldEvent{Target: client()}})
	}
}

// holdInsert blocks the first job's INSERT in the database server until just before the client times out, and runs the
// second job meanwhile.
func holdInsert(s *Script, p Point) {
	sql := func(session, statements string) scenario.Step {
		return scenario.Step{Kind: "sql", Action: &step.SQL{Database: text(p.To), Session: session, Run: statements}}
	}
	prepare, hold := p.Store.HoldInsert(p.Object, p.Nth)
	s.BeforeJob = []scenario.Step{sql("", prepare), sql(earlySession, hold)}
	s.Open(1)
	s.WaitBriefly()
	s.AddJob(2)
	s.Add("advance", &step.Advance{By: planner.MaxClientWait - planner.BriefWait})
	s.Steps = append(s.Steps, sql(earlySession, "commit"))
}

func mayHoldInsert(pl *Plan, p Point) bool {
	return pl.addsPolledRow(p) && p.Store.HoldInsert != nil
}

// addsPolledRow reports whether p is an INSERT by a request handler whose row a polling worker later picks up.
func (pl *Plan) addsPolledRow(p Point) bool {
	isInsertOfRequest := p.InRequest && p.Transactional && p.Verb == "insert" && p.Origin != JobProgram
	if !isInsertOfRequest || pl.Job.HasPredecessor() || !hasSecondJob(pl, p) {
		return false
	}
	return len(PollsAfter(p.Operation, pl.Calibration)) > 0
}

// PollsAfter returns the baseline's background queries that pick up an inserted row. They follow the insert, return
// rows from its table, and return none in a run without a job.
func PollsAfter(insert *history.Operation, e oracle.CalibrationData) []*history.Operation {
	polls, findsWithoutJob := map[string]bool{}, map[string]bool{}
	for _, op := range e.Restart.Operations {
		if op.Reply.Idle {
			polls[op.Shape()] = true
		} else {
			findsWithoutJob[op.Shape()] = true
		}
	}
	arrivals := e.Baseline.Where(func(op *history.Operation) bool { return op.Sending > 0 || op.Webhook != nil })
	return e.Baseline.Where(func(op *history.Operation) bool {
		findsRow := op.ID > insert.ID && op.Replied() && !op.Reply.Idle && op.Mentions(insert.Object)
		if !findsRow || op.Verb == "insert" && op.Object == insert.Object {
			return false
		}
		isServed := arrivals.Any(func(arrival *history.Operation) bool { return history.IsServing(op, arrival) })
		return polls[op.Shape()] || !isServed && !findsWithoutJob[op.Shape()]
	}).Operations
}

// FindsLike reports whether op returned rows and is the same query as one of the polls, ignoring parameter values.
func FindsLike(op *history.Operation, polls []*history.Operation) bool {
	isAlike := func(poll *history.Operation) bool { return poll.Shape() == op.Shape() }
	return op.Replied() && !op.Reply.Idle && slices.ContainsFunc(polls, isAlike)
}

// noteLateCommit adds a line to Unreachable if a worker polls for a row whose INSERT the store cannot block.
func (pl *Plan) noteLateCommit() {
	if pl.Baseline().Any(func(op *history.Operation) bool { return op.Pops || op.Handling == history.Receives }) {
		return // the workers use a queue, and do not depend on ID order
	}
	at := slices.IndexFunc(pl.Points, func(p Point) bool { return pl.addsPolledRow(p) && !mayHoldInsert(pl, p) })
	if at >= 0 && !pl.Points[at].Store.Embedded { // SQLite allows only one writer at a time
		line := "two rows in " + pl.Points[at].Object + " that commit in reverse order (add them with SQL in --job)"
		pl.Unreachable = append(pl.Unreachable, line)
	}
}
