package story

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// addSteps adds the lines of the steps that began before the event with this sequence number. It omits faults at a
// held event: addStepAt adds those.
func (t *builder) addSteps(sequence int) {
	for len(t.steps) > 0 && t.steps[0].After < sequence {
		step := t.steps[0]
		t.steps = t.steps[1:]
		t.setTime(step.Time)
		line := Line{WorkerID: history.WorkerID{Worker: step.Worker}, Step: step.Kind}
		switch step.Kind {
		case "advance":
			t.advanced += step.By
		case "database", "disconnect", "evict", "inserts", "lag", "broker", "webhooks":
			line.What = step.Text
			line.Fault = true
		case "outage":
			line.What = step.Text + t.rejectedAfter(step)
			line.Fault = true
		case history.StripeStep, history.BuyerStep:
			line.What = atProvider[step.Text]
			line.Fault = step.Text == "second-card"
			if len(t.steps) > 0 { // it happens when its time has passed
				t.setTime(t.steps[0].Time)
			}
		case "restart": // of a server
			line.What = step.Text
		case "release":
			line = t.late[step.Event]
		case history.MarkStep:
			if step.Text == history.NextMark {
				line.What = "the next job comes"
			}
		case "sql":
			line.What = "the test: " + step.Text
		case "resend", "prefer":
			line.What = step.Text
			line.Fault = true
		case "kill", "stop", "continue", "terminate", "signal", "sever", "blackhole":
			if step.Event == 0 {
				line.What = wordings[step.Kind].plain
				line.Incarnation = t.incarnationAt(step)
				line.Fault = step.Kind != "continue"
			}
			if step.Kind == "kill" && step.Text != "" {
				line.What = step.Text
				line.Fault = false
			}
		}
		if line.What != "" {
			t.add(line)
		}
	}
}

// errorNames explains the error codes that are only a number: see appendix A of PostgreSQL's manual, and MariaDB's list
// of error codes.
var errorNames = map[string]string{
	"23502": " (not-null violation)",
	"23503": " (foreign key violation)",
	"23505": " (unique violation)",
	"23514": " (check violation)",
	"55P03": " (lock not available)",
	"25006": " (read-only)",
	"40001": " (conflict with another transaction)",
	"40P01": " (deadlock)",
	"57014": " (query cancelled)",
	"70100": " (query cancelled)",
	"1205":  " (timeout on a lock)",
}

// atProvider describes each action of the `stripe` and `buyer` steps.
var atProvider = map[string]string{
	"end-period":   "the period ends at Stripe",
	"fail-renewal": "the period ends at Stripe, and the card is declined",
	"pay-retry":    "Stripe tries the card again",
	"fail-retries": "each retry is declined, so Stripe ends the subscription",
	"cancel":       "the customer cancels in Stripe's portal, for the end of the period",
	"refund":       "the payment is refunded in Stripe's dashboard",
	"second-card":  "the buyer's first card will be declined",
}

func (t *builder) setTime(now time.Duration) {
	if !t.realTime {
		t.now = max(t.now, now)
	}
}

// timePassed returns the time since the last line, or 0 if that is not worth a line of its own.
func (t *builder) timePassed() time.Duration {
	if passed := (t.now - t.lineTime).Round(time.Second / 10); passed >= time.Second {
		return passed
	}
	if t.realTime || t.advanced < time.Second { // otherwise the time of that step is only beginning to pass
		return t.advanced
	}
	return 0
}

// timeLine returns the line that says how much time has passed: "… 1 h 30 min later". If the clock has moved in steps,
// it gives the longest, since a reader would take the whole time for the program's own delay.
func timeLine(passed, step time.Duration) Line {
	text := "… " + durationText(passed) + " later"
	if step > 0 {
		text += " (clock steps of up to " + durationText(step) + ")"
	}
	return Line{What: text, TimePasses: true, passed: passed, ClockStep: step}
}

func durationText(by time.Duration) string {
	const day = 24 * time.Hour
	if by >= 2*day {
		return fmt.Sprintf("%d days", by.Round(day)/day)
	}
	if by > time.Second {
		by = by.Truncate(time.Second)
	}
	var parts []string
	for _, unit := range []struct {
		name   string
		length time.Duration
	}{{"h", time.Hour}, {"min", time.Minute}, {"s", time.Second}, {"ms", time.Millisecond}} {
		if count := by / unit.length; count > 0 {
			parts = append(parts, fmt.Sprint(int64(count), " ", unit.name))
			by -= count * unit.length
		}
	}
	return strings.Join(parts, " ")
}

// incarnationAt returns the incarnation of the step's worker when the step began: that of the worker's next event, or
// of its last event if no other follows.
func (t *builder) incarnationAt(step history.Step) int {
	incarnation := 1
	for _, e := range t.events {
		if e.Worker == step.Worker {
			incarnation = e.Incarnation
			if e.Sequence > step.After {
				break
			}
		}
	}
	return incarnation
}

// stepWording holds the texts for what a step does to a worker. The event that the step acted on selects one.
type stepWording struct {
	plain  string // used if the step acted on no event or on an exit, or if the fitting text below is empty
	commit texts  // for an event at which a transaction's changes can be lost
	other  texts  // for other calls and statements
	stream string // for a reply that is held in the middle of its stream
	loses  bool   // the held request or reply never arrives
}

type texts struct {
	request string // if the request was held: the other side has not got it
	reply   string // if the reply was held: the other side has done it, but the worker does not know
}

// wordings maps a step kind, such as "kill", to the phrases that describe it in a timeline.
var wordings = map[string]stepWording{
	"kill": {
		plain: "killed", loses: true, stream: "killed after half of the stream",
		other:  texts{"killed before this arrives", "killed before the reply arrives"},
		commit: texts{"killed before this is saved", "killed before it hears that this is saved"},
	},
	"sever": {
		plain: "loses its connection", loses: true, stream: "loses its connection after half of the stream",
		other: texts{"loses its connection before this arrives", "never gets the reply"},
		commit: texts{
			"loses its connection before this is saved", "loses its connection, and does not hear that this is saved",
		},
	},
	"blackhole": {
		plain: "gets no more replies", loses: true, stream: "gets half of the stream, and then nothing more",
		other: texts{"gets no more replies: this never arrives", "waits for a reply that never comes"},
		commit: texts{
			"gets no more replies: this is never saved", "gets no more replies, although this is saved",
		},
	},
	"release": { // the worker waited from the breakpoint to this step, so to the other workers it was slow
		plain:  "held here while others run",
		stream: "the second half of the stream is withheld while others run",
		other:  texts{reply: "its reply is withheld while others run"},
		commit: texts{reply: "its commit response is withheld while others run"},
	},
	"terminate": {plain: "gets SIGTERM"},
	"poison":    {plain: "killed, as at every attempt of this job"},
	"fail":      {plain: "gets an error", other: texts{reply: "gets an error, although this is done"}},
	"delay":     {plain: "the connection is slow to open"},
	"stop":      {plain: "is stopped (SIGSTOP)"},
	"continue":  {plain: "goes on"},
	"signal":    {plain: "gets a signal"},
}

// textAt returns the text for a step that acted on this event.
func (w stepWording) textAt(e history.Event, canLoseChanges bool) string {
	words := w.other
	if canLoseChanges {
		words = w.commit
	}
	switch {
	case e.Kind == history.Exit:
		return w.plain
	case e.Phase == history.Request:
		return cmp.Or(words.request, w.plain)
	case e.Call != nil && e.Call.IsInterrupted:
		return cmp.Or(w.stream, w.plain)
	}
	return cmp.Or(words.reply, w.plain)
}

// isDelayShown reports whether a held event gets a line about its delay. A client's request needs none, because its own
// lines show the order. Nor does the reply to an acknowledgement, which nobody waits for.
func isDelayShown(e history.Event) bool {
	isOfClient := e.Sending > 0
	isReplyToAcknowledgement := e.Handling == history.Acknowledges && e.Phase == history.Reply
	return !isOfClient && !isDeclined(e) && !isReplyToAcknowledgement
}

// addStepAt adds the line of a step that acted on a held event, such as "killed before this arrives". Such a string
// refers to the line above. So if the request has no line of its own, addStepAt adds that first.
func (t *builder) addStepAt(e history.Event, step history.Step) {
	wording, known := wordings[step.Kind]
	if !known {
		return
	}
	if step.Kind == "release" && !isDelayShown(e) {
		return
	}
	lostRequest := wording.loses && e.Phase == history.Request
	lostReply := wording.loses && e.Phase == history.Reply
	// The event is a write, a COMMIT, or another statement of a transaction that has already written.
	canLoseChanges := e.Transactional && len(t.uncommitted[sessionOf(e)].with(e).tables) > 0
	request, hasLine := t.heldRequest(e, canLoseChanges)
	if !hasLine {
		request.RequestLost = lostRequest
		isWaiting := e.Phase == history.Request && !lostRequest
		isWrite := canLoseChanges || changesAtOnce(e)
		if isWaiting && isWrite {
			request.To = "" // no arrow: it has not gone out yet
		}
		t.addHeld(request)
	}
	if canLoseChanges && lostRequest {
		delete(t.uncommitted, sessionOf(e)) // the database rolls the transaction back
	}
	line := noteLine(e, wording.textAt(e, canLoseChanges))
	line.Step = step.Kind
	line.Fault = true
	switch {
	case step.Kind == "kill" && e.Call != nil && e.Call.ByBuyer:
		line.What = "the buyer never comes back"
	case step.Kind == "release" && e.Call != nil && e.Call.ByBuyer:
		line.What = "the buyer stays on the page for a long time"
	case step.Kind == "sever" && step.Text != "":
		line.What = step.Text
	case step.Kind == "fail" && step.Text == "200":
		line.What = "gets 200 with an HTML page in place of the reply"
	case step.Kind == "fail" && step.Text != "":
		line.What = strings.Replace(line.What, "an error", "error "+step.Text+errorNames[step.Text], 1)
	case step.Kind == "delay" && e.Fault != "":
		line.What += ", and the worker ends before this arrives"
	}
	if lostReply {
		line.To = request.To
		line.Receiver = request.Receiver
		line.Database = request.Database
		t.lostReplies[exactRequest(e)] = true
	}
	t.add(line)
}

// heldRequest returns the line of a held event's request. hasLine is true if addEvent adds a line for it anyway, now or
// at the COMMIT. The caller then needs only this line's To and What.
func (t *builder) heldRequest(e history.Event, canLoseChanges bool) (line Line, hasLine bool) {
	isReply := e.Phase == history.Reply
	switch {
	case e.Kind == history.Exit, e.Sending > 0:
		return Line{}, true
	case e.Kind == history.PeerCall:
		return t.peerCallLine(e), isAlwaysShown(e)
	case e.Kind == history.ServiceCall:
		return t.callLine(e), e.MayChange() || e.Generates() || t.hasQueryLine(e)
	case t.hasQueryLine(e) && !canLoseChanges:
		return arrowLine(e, t.queryText(e.Operation)), true
	case canLoseChanges:
		unsaved := t.uncommitted[sessionOf(e)].with(e)
		line = arrowLine(e, "about to save "+unsaved.String())
		neverCommits := e.InTransaction && e.Fault != ""
		return line, isReply && !neverCommits
	}
	seemsToWrite := changesAtOnce(e) && !e.Idle
	hasWritten := seemsToWrite || len(t.changes[e.ID]) > 0
	return arrowLine(e, t.queryText(e.Operation)), isReply && hasWritten
}

// rejectedAfter returns a clause with the number of requests that an outage of a search has rejected, or "".
func (t *builder) rejectedAfter(outage history.Step) string {
	count := len(items.Filter(t.events, func(e history.Event) bool {
		return e.Phase == history.Request && e.Fault == history.OutageFault && e.Sequence > outage.After
	}))
	switch {
	case count == 0 || !t.isDetailed:
		return ""
	case count == 1:
		return ", and rejects 1 attempt"
	}
	return fmt.Sprintf(", and rejects %d attempts", count)
}

// exactRequest is equal for a request and its retry. A line's text may lack the key or the message.
func exactRequest(e history.Event) string { return e.Shape() + "\n" + e.Item + "\n" + e.Request.Text }
