package plan

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/runner/step"
)

// This file plans the kind late-commit. If row 2 commits before row 1, a worker that polls only above the highest ID
// that it has seen never finds row 1. The rows are those of the two sides of a race, since only there has the scenario
// said that neither input depends on the other.

// lateRow is a row of the first side that commits after one of the second side.
type lateRow struct {
	table string
	nth   int // among the side's rows in that table, from 1
	// poll is the first query that finds the row in the baseline.
	poll *history.Operation
	// delay postpones both sides until just before that poll. Holding the row for a whole interval instead would make
	// its statement time out. lasts is how long it is held after the second side has begun.
	delay, lasts time.Duration
}

// insertPoints returns a point for the first rows that a side adds to a table, if the other side adds one too, and a
// daemon polls that table.
func (pl *Plan) insertPoints() (points []Point) {
	commits := pl.History.Commits()
	movesClock := func(side int) bool { return pl.isTimerSide(side) || skipsHours(pl.steps[side]) }
	for _, r := range pl.races {
		if r.first < pl.begins || movesClock(r.first) || movesClock(r.second) {
			continue
		}
		others := pl.newRowsOf(r.second)
		seen := map[[2]string]int{}
		for _, e := range pl.newRowsOf(r.first) {
			table := [2]string{e.Place, e.Object}
			seen[table]++
			other := slices.IndexFunc(others, func(o history.Effect) bool { return [2]string{o.Place, o.Object} == table })
			if other < 0 || seen[table] > maxPointsPerShape {
				continue
			}
			commit := commits.Of(e.Place, e.Transaction).Operation // nil for an `sql` step
			poll := pl.firstPollFor(e, commit)
			if poll == nil {
				continue
			}
			otherTakes := pl.timeOf(others[other]) - pl.History.Steps[r.second].Time
			p := wholeJobPoint(atInsert, "")
			p.before = r.first + 1
			p.step = pl.stepUpTo(r.first)
			p.To = e.Place
			p.Event = fmt.Sprint(e.Object, " ", seen[table])
			p.row = lateRow{
				table: e.Object, nth: seen[table], poll: poll,
				delay: (poll.Request.Time - pl.timeOf(e) - otherTakes - briefRace).Truncate(time.Millisecond),
				lasts: (otherTakes + 2*briefRace).Truncate(time.Millisecond),
			}
			if commit != nil {
				p.WorkerID = commit.WorkerID
				p.Origin = commit.Worker
				p.ClientRequest, p.InRequest = causeOf(commit, pl.Requests)
			}
			points = append(points, p)
		}
	}
	return points
}

func (pl *Plan) timeOf(e history.Effect) time.Duration { return e.Committed.Sub(pl.History.Start) }

// newRowsOf returns the rows that a side adds to the stores that can hold one.
func (pl *Plan) newRowsOf(side int) []history.Effect {
	from := pl.History.Steps[side].Time
	to := pl.History.Steps[side+2].Time
	return items.Filter(pl.History.Effects, func(e history.Effect) bool {
		store, found := pl.scenario.System.StoreOf(text(e.Place))
		isNewRow := e.Kind == history.RowEffect && e.Before == nil
		canBeHeld := found && store.Kind.HoldInsert != nil
		if !isNewRow || !canBeHeld {
			return false
		}
		return from < pl.timeOf(e) && pl.timeOf(e) <= to
	})
}

// firstPollFor returns the first query in a daemon's background that finds something in the table of a new row, or nil.
func (pl *Plan) firstPollFor(row history.Effect, commit *history.Operation) *history.Operation {
	daemons, _ := supervised(pl.steps)
	table := row.Object[strings.LastIndex(row.Object, ".")+1:]
	for _, op := range pl.History.Operations {
		if after := op.Request.Time - pl.timeOf(row); after <= 0 || after > maxHold || op.To != row.Place {
			continue
		}
		isOfWriter := commit != nil && op.WorkerID == commit.WorkerID && op.Session == commit.Session
		isOfDaemon := slices.Contains(daemons.Values(), op.Worker) && !pl.isInHandler(op)
		addsToIt := op.Verb == "insert" && history.WithoutSchema(op.Object) == table
		hasResult := op.Replied() && !op.Reply.Idle
		findsRows := hasResult && op.Mentions(table) && !addsToIt
		if isOfDaemon && !isOfWriter && findsRows {
			return op
		}
	}
	return nil
}

// commitLate starts both sides, and lets the row of the first one commit only after the next poll.
func commitLate(s *script, p Point) {
	r, _ := raceOf(s.of, p)
	inserts := func(action string, nth int) {
		s.add("inserts", &step.Inserts{Action: action, Into: text(p.row.table), Nth: nth, Database: text(p.To)})
	}
	s.openUpTo(r.first)
	if p.row.delay > 0 {
		s.add("advance", &step.Advance{By: p.row.delay})
	}
	inserts(step.HoldRow, p.row.nth)
	s.begin(r.first, p)
	inserts(step.AwaitRow, 0)
	if p.Params.SecondServes {
		s.useSecondInstance(p)
	}
	s.begin(r.second, p)
	s.add("advance", &step.Advance{By: p.row.lasts})
	inserts(step.ReleaseRow, 0)
}

// holdOfRow returns the part of the run h in which the row of p has waited, or false if it has not.
func (p Planned) holdOfRow(h history.History) (history.Hold, bool) {
	var at []int // the steps that hold, await and release
	for i, each := range h.Steps {
		if each.Kind == "inserts" {
			at = append(at, i)
		}
	}
	if len(at) < 3 {
		return history.Hold{}, false
	}
	begin := history.Event{Operation: p.Operation, Message: &history.Message{Sequence: h.Steps[at[1]+1].After}}
	return history.Hold{Event: begin, History: h, End: h.Steps[at[2]].After}, true
}
