package plan

import (
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// This file plans a race whose first side is an `advance` step, during which a timer fires. The timer's work is held
// like that of any side. But the other side can't be held for the whole step, as its client would time out. So it
// begins just before the timer fires.

// timer is a moment of an `advance` step at which the programs change something.
type timer struct {
	nth int           // from 1
	due time.Duration // since the step began
	// shapes has the operations that lead to its first change.
	shapes []string
}

func (w *Workload) isTimerSide(index int) bool { return w.steps[index].Kind == "advance" }

// timersOf returns the timers of a race's first side. Changes in quick succession belong to one timer.
func (pl *Plan) timersOf(r race) (timers []timer) {
	began := pl.History.Steps[r.first].Time
	last := time.Duration(0)
	for _, p := range pl.points {
		if own, _ := raceOf(pl.Workload, p); own != r {
			continue
		}
		if !p.isOperation() || p.isRead() || p.isPeriodic {
			continue
		}
		now := p.Reply.Time
		if len(timers) == 0 || now-last > briefRace {
			t := timer{nth: len(timers) + 1, due: now - began}
			for _, op := range pl.History.Of(p.WorkerID).Operations {
				isRecent := op.Reply.Time <= now && now-op.Reply.Time <= briefRace
				if op.Replied() && !op.Reply.Idle && isRecent {
					t.shapes = append(t.shapes, op.Shape())
				}
			}
			timers = append(timers, t)
		}
		last = now
	}
	return timers
}

// justBefore returns the reversal of r in which the second side begins briefRace before a timer fires.
func (w *Workload) justBefore(t timer, r race) *Workload {
	reversed := w.reversed(r)
	reversed.timer = t
	early := (t.due - briefRace).Truncate(time.Millisecond)
	if early <= 0 {
		return reversed
	}
	whole := w.steps[r.first]
	advance := func(by time.Duration) scenario.Step {
		part := whole
		part.Action = &step.Advance{At: whole.At, By: by}
		return part
	}
	reversed.steps[r.second] = advance(max(whole.Action.(*step.Advance).By-early, briefRace))
	rest := waitStep(whole.At, &step.Wait{At: whole.At, Rest: true, Quiet: step.BriefQuiet})
	reversed.steps = slices.Insert(reversed.steps, r.first, advance(early), rest)
	reversed.races[0].first += 2
	reversed.races[0].second += 2
	return reversed
}

// untilTimer returns how long after p the timer of a reversal fires. It is negative if that has happened.
func (pl *Plan) untilTimer(r race, p Point) time.Duration {
	fires := pl.History.Steps[r.first].Time + min(pl.timer.due, briefRace)
	return (fires - p.Request.Time).Truncate(time.Millisecond)
}

// precedesTimer reports whether p is work of the side that begins just before a timer, and not of that timer.
func (pl *Plan) precedesTimer(r race, p Point) bool {
	isOfTimer := !p.isServed() && slices.Contains(pl.timer.shapes, p.Shape())
	return pl.untilTimer(r, p) > 0 && !isOfTimer
}

// awaitTimer keeps p held until the timer has done its work, or is blocked.
func awaitTimer(s *script, p Point) {
	if s.shorterHold > 0 {
		s.add("advance", &step.Advance{By: s.shorterHold})
	} else {
		s.add("advance", &step.Advance{By: p.otherSideLasts})
		s.add("wait", &step.Wait{Rest: true, Quiet: briefRace})
	}
}

// whyNotOvertaken says why the timer or the poll for which p is held has not come meanwhile in the run h, or returns "".
func (p Planned) whyNotOvertaken(h history.History) string {
	shapes := p.workload.timer.shapes
	why := "the timer does not run during the hold"
	_, hold, exists := h.Release()
	if p.PointKind == atInsert {
		shapes = []string{p.row.poll.Shape()}
		why = "nothing polls the table while the row is held"
		hold, exists = p.holdOfRow(h)
	}
	if !exists || len(shapes) == 0 || p.rivalry.isUnseen {
		return ""
	}
	isAwaited := func(op *history.Operation) bool {
		isMeanwhile := hold.Contains(op.Request.Sequence) || hold.Contains(op.Reply.Sequence)
		return isMeanwhile && slices.Contains(shapes, op.Shape())
	}
	if h.Any(isAwaited) {
		return ""
	}
	return why
}
