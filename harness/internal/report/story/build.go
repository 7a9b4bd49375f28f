// Package story turns a history into a short, human-readable timeline (a story): what each worker did, where a fault
// was injected, and what happened twice. build.go produces the lines for operations, steps.go those for scenario steps,
// and line.go formats them. explain.go tells how a failing run of a search differs from the one without a fault.
package story

import (
	"cmp"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
)

// Build converts a history into timeline lines, in event order.
func Build(h history.History) []Line { return newBuilder(history.TableNamesIn(h).Renamed(h)).build() }

func newBuilder(h history.History) *builder {
	t := &builder{
		realTime:    h.RealTime,
		workers:     h.Workers,
		clockSteps:  h.ClockSteps,
		events:      h.Events(),
		steps:       h.Steps,
		stepAt:      map[int]history.Step{},
		known:       map[string]*history.Call{},
		accepted:    map[string]bool{},
		lostReplies: map[string]bool{},
		queues:      map[string]bool{},
		uncommitted: map[session]writes{},
		refused:     map[history.WorkerID]bool{},
		late:        map[int]Line{},
	}
	for _, step := range h.Steps {
		if step.Event != 0 {
			t.stepAt[step.Event] = step
		}
	}
	for _, op := range h.Operations {
		if op.Pops {
			t.queues[op.Item] = true
		}
		if op.Call != nil && len(op.Names) > 0 {
			t.known[op.Names[0]] = op.Call
		}
	}
	return t
}

func (t *builder) build() []Line {
	for _, e := range t.events {
		t.addSteps(e.Sequence)
		t.setTime(e.Time)
		t.addEvent(e)
		t.after = e.Sequence
	}
	t.addSteps(math.MaxInt)
	return t.lines
}

// builder converts the events of a run into lines, one event at a time.
type builder struct {
	workers []history.Worker
	events  []history.Event
	lines   []Line

	clockSteps history.ClockSteps

	after int // the number of events so far

	// A detailed timeline merges no lines, and also has the operations without an effect: see detailer.timeline.
	isDetailed bool
	changes    map[int][]change // see changesOf
	abandoned  map[int]bool     // see abandonedTransactions

	steps  []history.Step       // the steps that addSteps has not reached yet
	late   map[int]Line         // the line of a client's held request, by the event's sequence number
	stepAt map[int]history.Step // the step that acted on a held event, by the event's sequence number

	realTime      bool          // real durations vary, so they are not shown
	now, lineTime time.Duration // of the current event or step, and of the last line
	advanced      time.Duration // by steps, since the last line

	known       map[string]*history.Call  // by name, a call that has arrived at its service
	accepted    map[string]bool           // the requests that services carried out, to detect repeats
	queues      map[string]bool           // the lists from which a program asks for jobs
	lostReplies map[string]bool           // the exactRequest of those whose reply was lost
	uncommitted map[session]writes        // what each session has written since its last COMMIT
	committed   writes                    // the changes in the last line, if it is a commit
	committedBy uint32                    // their session
	postponed   string                    // the request that a step has postponed, as accepted names it
	hasClient   bool                      // there has been a request of a client
	refused     map[history.WorkerID]bool // workers that got an error from a database
}

// session is one connection of a worker to a store.
type session struct {
	history.WorkerID
	number uint32
}

func sessionOf(e history.Event) session { return session{e.WorkerID, e.Session} }

// queryText is like QueryText, but recognizes lists that the run uses as job queues.
func (t *builder) queryText(op *history.Operation) string {
	switch {
	case op.Pops && op.TakesJob():
		return "takes a job from " + op.Server
	case op.PushesTo != "" && t.queues[op.PushesTo]:
		return "queues a job in " + op.Server
	}
	return QueryText(op)
}

// noteLine returns a timeline line about the event's worker. It has no destination, so diagrams draw no arrow for it.
func noteLine(e history.Event, what string) Line {
	return Line{WorkerID: e.WorkerID, What: what, Events: []int{e.Sequence}, op: e.Operation}
}

// arrowLine returns a timeline line for a request, which diagrams draw as an arrow from the worker to the store or
// service.
func arrowLine(e history.Event, what string) Line {
	line := noteLine(e, what)
	line.To = e.Server
	line.Database = e.Transactional
	return line
}

// QueryText describes a request to a store, such as "queues a job in Redis" or "sends begin to PostgreSQL".
func QueryText(op *history.Operation) string {
	return cmp.Or(op.Story, "sends "+op.Label()+" to "+op.Server)
}

// add appends a line to the timeline. If noticeable time has passed, it first appends a line such as "… 15 min later".
func (t *builder) add(line Line) {
	if passed := t.timePassed(); passed > 0 {
		later := timeLine(passed, t.clockSteps.Longest(t.lineTime, t.now))
		later.Step = "advance"
		t.lines = append(t.lines, later)
	}
	line.time = t.now
	line.after = t.after
	t.lines = append(t.lines, line)
	t.lineTime = t.now
	t.advanced = 0
}

// addHeld adds the line of a request that a breakpoint holds, and that has had no effect yet.
func (t *builder) addHeld(line Line) {
	line.Step = "breakpoint"
	t.add(line)
}

// repeatsLastLine reports whether the last line has the same worker and the same words as a new one.
func (t *builder) repeatsLastLine(line Line) bool {
	if len(t.lines) == 0 || t.isDetailed {
		return false
	}
	last := t.lines[len(t.lines)-1]
	return last.WorkerID == line.WorkerID && last.What == line.What
}

// addEvent adds the lines of one event, and of the step that acted on it.
func (t *builder) addEvent(e history.Event) {
	if t.hasQueryLine(e) {
		line := arrowLine(e, "")
		line.isQuery = true
		t.add(line)
	}
	switch {
	case e.Idle && hasRolledBack(e):
		delete(t.uncommitted, sessionOf(e))
	case e.Idle && len(t.changes[e.ID]) == 0: // an empty poll
	case e.Webhook != nil:
		t.addWebhook(e)
	case e.Sending > 0:
		t.addClientRequest(e)
	case e.Kind == history.PeerCall:
		t.addPeerCall(e)
	case e.Kind == history.ServiceCall:
		t.addCall(e)
	case e.Kind == history.Exit:
		t.addExit(e)
	case e.Phase == history.Reply && e.Transactional:
		t.addCommit(e)
	case e.Phase == history.Reply:
		t.addChange(e)
	}
	if step, held := t.stepAt[e.Sequence]; held {
		t.addStepAt(e, step)
	}
}

// hasRolledBack reports whether an event is the reply to a rollback of a whole transaction.
func hasRolledBack(e history.Event) bool {
	return e.RollsBack && e.Phase == history.Reply && !e.InTransaction
}

// addClientRequest adds the line for a client's request. If a step held the request, the line is added at its release.
func (t *builder) addClientRequest(e history.Event) {
	release, held := t.stepAt[e.Request.Sequence]
	line := t.peerLine(e, "sends "+e.Label())
	id := fmt.Sprint(e.WorkerID, " ", e.Sending)
	if e.WorkerID == history.TestClient {
		line.What += " to " + e.To
	}
	if e.Fault == history.PostponedFault {
		t.postponed = id
	}
	switch {
	case e.Fault == history.PostponedFault:
		return
	case e.Phase == history.Reply:
		t.addResponse(e)
		return
	case t.accepted[id]:
		line.What = line.What + " again"
		line.isRetry = true
	case t.postponed == id:
		line.What = "sends the earlier " + e.Label() + " late"
		line.Fault = true
	}
	t.accepted[id] = true
	t.hasClient = true
	line.Main = true
	line.sends = true
	if held && release.Kind == "release" {
		line.What += " late"
		t.late[e.Sequence] = line
		return
	}
	t.add(line)
}

// addResponse adds the response status of a client's request. It extends the request's line if that is still the last
// one.
func (t *builder) addResponse(e history.Event) {
	line := noteLine(e, "gets "+e.StatusText())
	status := e.StatusText()
	if e.IsCut {
		line.What += " with only a part of its body"
	}
	line.status = status
	if t.isDetailed { // see withResponses
		t.add(line)
		return
	}
	for i, earlier := range slices.Backward(t.lines) {
		isRequest := slices.Contains(earlier.Events, e.Request.Sequence)
		if isRequest && earlier.sends && i == len(t.lines)-1 {
			t.lines[i].What = earlier.What + ", and " + line.What
			t.lines[i].status = status
			return
		}
		if earlier.sends && earlier.WorkerID == e.WorkerID {
			if !isRequest {
				line.What += " for its earlier " + e.Label()
			}
			break
		}
	}
	t.add(line)
}

// addWebhook adds a timeline line for a webhook delivery, or for the program's non-2xx response to one.
func (t *builder) addWebhook(e history.Event) {
	line := noteLine(e, "gets "+e.Webhook.Type+" from "+e.Worker)
	line.WorkerID = t.peerLine(e, "").Receiver
	if t.isDetailed {
		line.What = fmt.Sprintf("gets %s (%s) from %s", e.Webhook.Type, e.Webhook.ID, e.Worker)
	}
	isAcknowledgement := e.Phase == history.Reply && e.Status < http.StatusMultipleChoices
	switch {
	case e.To == "":
		return
	case isAcknowledgement && !t.isDetailed:
		return
	case e.Phase == history.Reply:
		line.What = fmt.Sprint("replies with ", e.Status, " to ", e.Worker)
		if t.isDetailed {
			line.status = e.StatusText()
		}
	case t.accepted[e.Webhook.ID+e.Object]:
		line.What = line.What + " again"
		line.isRetry = true
	}
	t.accepted[e.Webhook.ID+e.Object] = true
	t.add(line)
}

// peerLine makes a line from the worker of an event to the program that it calls.
func (t *builder) peerLine(e history.Event, what string) Line {
	line := noteLine(e, what)
	isReceiver := func(w history.Worker) bool {
		if e.WorkerID == history.TestClient { // a `send` step names a worker
			return w.Worker == e.To
		}
		return w.Program == e.To
	}
	for _, w := range t.workers {
		if isReceiver(w) && w.After < e.Sequence && w.Incarnation > line.Receiver.Incarnation {
			line.Receiver = w.WorkerID
		}
	}
	return line
}

// peerCallLine returns the line of a call to another program. The program's own events tell what it does.
func (t *builder) peerCallLine(e history.Event) Line {
	if !e.IsRouted() {
		return noteLine(e, "calls "+e.Names[0])
	}
	return t.peerLine(e, "calls "+e.Label()+" at "+e.To)
}

// isAlwaysShown reports whether a call to another program gets a line even if no step acts on it.
func isAlwaysShown(e history.Event) bool { return e.IsRouted() && e.Verb != http.MethodGet }

// addPeerCall adds a timeline line for a non-GET call to another program under test, or for its error response.
// Consecutive identical calls share a line.
func (t *builder) addPeerCall(e history.Event) {
	if !isAlwaysShown(e) {
		return
	}
	line := t.peerCallLine(e)
	last := len(t.lines) - 1
	switch {
	case e.Phase == history.Reply && e.Status >= http.StatusBadRequest && e.Fault == "":
		t.add(noteLine(e, fmt.Sprint("gets ", e.Status, " from ", e.To)))
	case e.Phase == history.Reply:
	case t.repeatsLastLine(line) && e.Fault == "":
		t.lines[last].Events = append(t.lines[last].Events, e.Sequence)
	default:
		line.RequestLost = e.Fault != "" && !e.Replied()
		t.add(line)
	}
}

// addExit adds the line of a worker that crashed by itself. The line is marked as a fault only if no fault came before:
// otherwise, the crash is a result of that fault.
//
// A worker that ended without an error gets a line only if a database refused one of its queries, and the story does
// not mention the worker yet. Without the line, a reader would not see that it ran and saved nothing.
func (t *builder) addExit(e history.Event) {
	id := e.WorkerID
	at := slices.IndexFunc(t.workers, func(w history.Worker) bool { return w.WorkerID == id })
	if at < 0 {
		return
	}
	worker := t.workers[at]
	line := noteLine(e, "")
	mentioned := slices.ContainsFunc(t.lines, func(l Line) bool { return l.WorkerID == id })
	switch {
	case worker.Crashed():
		line.What = "ends with " + worker.Ending
		line.Main = true
		line.Fault = !slices.ContainsFunc(t.lines, func(l Line) bool { return l.Fault })
	case worker.Succeeded() && t.refused[id] && !mentioned:
		line.What = "ends, and has saved nothing"
	default:
		return
	}
	if why := exitReason(worker); why != "" {
		line.What += ": " + why
	}
	t.add(line)
}

// addCall adds the line of a call that may change something. Usually it does so at the request. But if a step held the
// request and then let it proceed, the story has three lines: "about to call" at the request, the step's line, and the
// call itself at the reply.
func (t *builder) addCall(e history.Event) {
	_, held := t.stepAt[e.Request.Sequence]
	atRequest := e.Phase == history.Request
	delayed := held && e.Replied() && !isDeclined(e)
	isUnknownCall := e.Call == nil || len(e.Names) == 0
	switch {
	case !e.MayChange() && !e.Generates():
	case e.Fault == history.OutageFault:
		line := t.callLine(e)
		line.Refused = "it is down"
		t.add(line)
	case atRequest && isUnknownCall:
		line := t.callLine(e)
		line.RequestLost = e.Call == nil
		t.add(line)
	case atRequest && delayed && e.Call.ByBuyer:
		t.addHeld(noteLine(e, "opens the payment page"))
	case atRequest && delayed:
		t.addHeld(noteLine(e, "about to call "+e.Server)) // no arrow: that comes with the call
	case atRequest || delayed:
		t.addOutcome(e)
	}
}

func isDeclined(e history.Event) bool { return e.Call != nil && e.Call.Declined }

// callLine returns the line for a call, without its outcome. It uses the service's own verb, such as "charges", if any
// call of this name reached the service.
func (t *builder) callLine(e history.Event) Line {
	switch {
	case len(e.Names) == 0:
		return noteLine(e, cmp.Or(e.Story, "calls "+e.Label()))
	case t.known[e.Names[0]] == nil:
		return arrowLine(e, cmp.Or(e.Story, "calls "+e.Label()))
	}
	return arrowLine(e, cmp.Or(e.Story, t.known[e.Names[0]].Does, "calls "+e.Label()))
}

const deduplicated = "deduplicated: no new effect"

// addOutcome adds a timeline line for a call that reached a fake service, with its result, such as "charged again". A
// declined card or a scripted lost reply gets an extra line.
func (t *builder) addOutcome(e history.Event) {
	call := e.Call
	line := t.callLine(e)
	if call.Does != "" {
		line.What = withMoney(line.What, call)
	}
	line.Key = call.Key
	fingerprint := strings.Join([]string{e.To, call.Name, call.Ref, call.Body}, "\n")
	if isRandom(call.Key) { // a retry may have another random key; a key such as "job-17" says what it is for
		const shown = 4
		line.Key = "…" + call.Key[len(call.Key)-shown:]
		fingerprint = strings.ReplaceAll(fingerprint, call.Key, "")
	}
	switch done := cmp.Or(call.Done, "accepted"); {
	case call.Replayed:
		line.Done = deduplicated
		line.isReplay = true
	case call.Accepted && t.accepted[fingerprint]:
		line.Done = done + " again"
		line.Again = true
	case call.Accepted:
		line.Done = done
		t.accepted[fingerprint] = true
	default:
		line.Refused = call.Refusal
	}
	t.add(line)
	if call.Declined && call.Status == http.StatusSeeOther {
		t.lines[len(t.lines)-1].What = "opens the payment page"
		t.add(Line{WorkerID: e.WorkerID, What: "the buyer comes back without having paid", Fault: true})
	} else if call.Declined {
		t.add(Line{WorkerID: e.WorkerID, What: "the card is declined", Fault: true})
	}
	if call.Outcome.LostByScript() && !call.IsInterrupted {
		t.add(Line{WorkerID: e.WorkerID, To: e.Server, What: "the reply never comes", Fault: true})
	}
}

// withMoney appends the call's amount to a description: "charges 49.00 EUR", or "makes a payment of 49.00 EUR".
func withMoney(does string, call *history.Call) string {
	switch money := call.Money().String(); {
	case money == "":
		return does
	case strings.Contains(call.Does, " a "):
		return does + " of " + money
	default:
		return does + " " + money
	}
}

// isRandom guesses whether an idempotency key is random, such as a UUID. Keys with a meaning, such as "job-17", are
// shorter.
func isRandom(key string) bool {
	const longestWithMeaning = 12
	return len(key) > longestWithMeaning
}

// writes are what a worker writes in a transaction.
type writes struct {
	tables []string
	events []int // the sequence numbers of the statements
}

const unknownTables = "its work"

// with returns c plus the tables that the statement of e writes. If e commits a write but no table is known, as when an
// SQL function did the writing, it records the placeholder unknownTables.
func (c writes) with(e history.Event) writes {
	switch {
	case e.Idle: // it matched no row
		return c
	case len(e.Writes) > 0:
		return c.concat(writes{e.Writes, []int{e.Sequence}})
	case e.Has(history.CommitName) && len(c.tables) == 0, e.IsHTTPQuery() && e.MayChange():
		return writes{tables: []string{unknownTables}}
	}
	return c
}

func (c writes) concat(more writes) writes {
	return writes{slices.Concat(c.tables, more.tables), slices.Concat(c.events, more.events)}
}

// String lists the tables: "jobs and orders".
func (c writes) String() string {
	tables := slices.Compact(slices.Sorted(slices.Values(c.tables)))
	if len(tables) > 1 {
		tables = slices.DeleteFunc(tables, func(table string) bool { return table == unknownTables })
	}
	if last := len(tables) - 1; last > 1 {
		return strings.Join(tables[:last], ", ") + " and " + tables[last]
	}
	return strings.Join(tables, " and ")
}

// addCommit accumulates a transaction's writes, and adds a timeline line when it commits. Consecutive commits of one
// worker share a line, unless the timeline is detailed.
func (t *builder) addCommit(e history.Event) {
	id := e.WorkerID
	t.refused[id] = t.refused[id] || e.ErrorCode != ""
	switch {
	case e.AwaitsSync: // not committed yet: the worker's next Sync message does that, in an event of its own
		return
	case e.ErrorCode != "" && e.InTransaction: // it failed, but ROLLBACK TO SAVEPOINT can still rescue what came before
		return
	case e.ErrorCode != "", e.RollsBack && !e.InTransaction:
		delete(t.uncommitted, sessionOf(e))
		return
	}
	written := t.uncommitted[sessionOf(e)].with(e)
	if e.InTransaction {
		t.uncommitted[sessionOf(e)] = written
		return
	}
	delete(t.uncommitted, sessionOf(e))
	_, isHeld := t.stepAt[e.Sequence]
	needsEffects := t.isDetailed && written.isOpaque() && !isHeld // only they show whether it has written
	seemsEmpty := len(written.tables) == 0 || needsEffects
	if seemsEmpty && len(t.changes[e.ID]) == 0 {
		return
	}
	// For a write outside a transaction, `with` has added this event already. Compact removes the repetition.
	written.events = slices.Compact(append(written.events, e.Sequence))
	done := "saved"
	last := len(t.lines) - 1
	followsOwnSave := last >= 0 && t.lines[last].isCommit() && t.lines[last].WorkerID == id
	if followsOwnSave && t.timePassed() == 0 && !t.isDetailed {
		if t.hasClient && e.Session != t.committedBy && written.String() == t.committed.String() {
			done += " again" // for another request
		} else {
			t.lines = t.lines[:last]
			written = t.committed.concat(written)
		}
	}
	t.committed = written
	t.committedBy = e.Session
	line := arrowLine(e, "saves "+written.String())
	line.Done = done
	line.Events = written.events
	t.add(line)
}

// changesAtOnce reports whether a query may change something without a COMMIT.
func changesAtOnce(e history.Event) bool {
	return e.Kind == history.Query && !e.Transactional && e.MayChange()
}

// addChange adds a timeline line for a non-transactional write, such as a Redis command. Workers may repeat a write on
// purpose, so it is marked "done again" only after a lost reply. Other consecutive repeats share a line.
func (t *builder) addChange(e history.Event) {
	if !changesAtOnce(e) || e.ErrorCode != "" {
		return
	}
	line := arrowLine(e, t.queryText(e.Operation))
	line.Done = "done"
	last := len(t.lines) - 1
	switch {
	case t.lostReplies[exactRequest(e)]:
		line.Done = "done again"
		line.Again = true
	case t.repeatsLastLine(line):
		t.lines[last].Events = append(t.lines[last].Events, line.Events...)
		return
	}
	// A worker may have a job before its sender has the reply.
	taken := slices.IndexFunc(t.lines, func(l Line) bool { return l.takes && l.Events[0] > e.Request.Sequence })
	_, isReplyHeld := t.stepAt[e.Sequence]
	isHeld := isReplyHeld || t.stepAt[e.Request.Sequence].Kind != ""
	queuesJob := e.PushesTo != "" || e.Handling == history.Publishes
	if taken >= 0 && queuesJob && !isHeld {
		line.time = t.lines[taken].time
		line.after = t.lines[taken].after
		t.lines = slices.Insert(t.lines, taken, line)
		return
	}
	line.takes = e.TakesJob()
	t.add(line)
}
