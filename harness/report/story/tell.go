package story

import (
	"slices"
	"time"

	"lostreply/harness/fault"
)

// Tell gives the lines of a run, in the order of its events.
func Tell(run Run) []Line {
	t := teller{
		Run: run, steps: run.Steps, stepAt: map[int]Step{}, progress: map[fault.Address]progress{},
		records: slices.Clone(run.Calls), accepted: map[string]bool{},
		unsaved: map[fault.WorkerID]changes{}, refused: map[fault.WorkerID]bool{}, lostReplies: map[string]bool{},
	}
	for _, step := range run.Steps {
		if step.Event != 0 {
			t.stepAt[step.Event] = step
		}
	}
	for _, e := range run.History { // at a call's request, addCall must know whether a reply comes
		if e.Kind != fault.Call || len(e.Names) == 0 {
			continue
		}
		call := t.progress[callOf(e)]
		if e.Phase == fault.Request {
			_, call.held = t.stepAt[e.Sequence]
		} else {
			call.replied = true
		}
		t.progress[callOf(e)] = call
	}
	for i, e := range run.History {
		t.addSteps(i)
		t.addEvent(e)
	}
	t.addSteps(len(run.History))
	if t.endsWithAdvance() { // nothing happened after the clock was moved
		return t.lines[:len(t.lines)-1]
	}
	return t.lines
}

// teller turns the events of a run into lines, one event after the other.
type teller struct {
	Run
	lines []Line

	steps  []Step        // the steps that addSteps has not reached yet
	stepAt map[int]Step  // the step that acted on a held event, by the event's sequence number
	moved  time.Duration // the clock move that the last line shows, if endsWithAdvance()

	progress map[fault.Address]progress // how far each call gets in the whole run, by callOf
	records  []Call                     // the Calls whose outcome has no line yet
	accepted map[string]bool            // the requests that services carried out, to detect repeats

	unsaved     map[fault.WorkerID]changes // what each worker has written since its last COMMIT
	saved       changes                    // the changes in the last line, if Line.saved() is true for it
	refused     map[fault.WorkerID]bool    // workers that got an error from PostgreSQL
	lostReplies map[string]bool            // the texts of requests whose reply was lost
}

// lineAbout makes a line about a worker.
func lineAbout(id fault.WorkerID, to, what string, events ...int) Line {
	return Line{Worker: id.Worker, Incarnation: id.Incarnation, To: to, What: what, Events: events}
}

func (t *teller) add(line Line) { t.lines = append(t.lines, line) }

// addEvent adds the lines of one event, and of the step that acted on it.
func (t *teller) addEvent(e fault.Event) {
	switch {
	case e.Idle: // an empty poll
	case e.Kind == fault.PeerCall: // a call to another tested program, whose own events tell what it did
	case e.Kind == fault.Call:
		t.addCall(e)
	case e.Kind == fault.Exit:
		t.addExit(e.WorkerID())
	case e.Phase == fault.Reply && e.Server == "": // PostgreSQL
		t.addSaved(e)
	case e.Phase == fault.Reply: // another server, such as Redis
		t.addChange(e)
	}
	if step, held := t.stepAt[e.Sequence]; held {
		t.addStepAt(e, step)
	}
}

// addExit adds the line of a worker that crashed by itself. The line is marked as a fault only if no fault came before:
// otherwise, the crash is a result of that fault.
//
// A worker that ended without an error gets a line only if PostgreSQL refused one of its queries, and the story does
// not mention the worker yet. Without the line, a reader would not see that it ran and saved nothing.
func (t *teller) addExit(id fault.WorkerID) {
	at := slices.IndexFunc(t.Ends, func(e End) bool { return id == fault.WorkerID{Worker: e.Worker, Incarnation: e.Incarnation} })
	mentioned := slices.ContainsFunc(t.lines, func(l Line) bool { return l.WorkerID() == id })
	if at < 0 || t.Ends[at].How == Success && (mentioned || !t.refused[id]) {
		return
	}
	end := t.Ends[at]
	line := lineAbout(id, "", "ends with "+end.How)
	if end.How == Success {
		line.What = "ends, and has saved nothing"
	} else {
		line.Main, line.Fault = true, !slices.ContainsFunc(t.lines, func(l Line) bool { return l.Fault })
	}
	if end.Why != "" {
		line.What += ": " + end.Why
	}
	t.add(line)
}
