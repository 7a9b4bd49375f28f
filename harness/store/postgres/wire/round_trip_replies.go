package wire

import (
	"bytes"

	"lostreply/harness/history"

	"github.com/jackc/pgx/v5/pgproto3"
)

// onReply decides what to do with a message from the server.
func (t *roundTrips) onReply(f frame) handling {
	if len(t.queue) == 0 {
		return pass // a notification, a notice, a setting, or why the connection ends
	}
	g := t.queue[0]
	if f.kind == msgReadyForQuery {
		return t.onReady(g, f)
	}
	if g.failsWith != "" && len(g.flushed) == 0 {
		t.finished = g
		return g.replyFailing(f)
	}
	switch f.kind {
	case msgCommandComplete:
		tag := bytes.TrimSuffix(f.body, []byte{0})
		g.outcome.addTag(tag)
		if string(tag) == "ROLLBACK" {
			if g.rollbacks--; g.rollbacks < 0 { // no ROLLBACK was sent, so this is the reply to a COMMIT
				g.outcome.errorCode = history.RolledBack
			}
		}
	case msgError:
		var response pgproto3.ErrorResponse
		_ = response.Decode(f.body)
		g.outcome.found = true
		g.outcome.errorCode = response.Code
		g.outcome.addText([]byte(response.Code))
		g.describes = nil
	case msgParameterDescription:
		g.learnTypes(f)
	case msgRowDescription, msgNoData:
		if g.described != nil { // else it describes a portal
			g.described.columns, g.described = columnsOf(f), nil
		}
	case msgCopyIn:
		t.copyIn(g)
		return pass
	case msgCopyBoth:
		return pass
	}
	if len(g.flushed) > 0 {
		return t.replyFlushed(g, f.kind)
	}
	if !g.withholds() || g.tooLarge && !endsStatement(f.kind) {
		return pass
	}
	return withhold
}

// replyFlushed withholds the reply to a part that ended with a Flush. No ReadyForQuery follows, so the reply ends
// with the part's last statement.
func (t *roundTrips) replyFlushed(g *group, kind byte) handling {
	p := &g.flushed[0]
	switch {
	case !endsStatement(kind) && g.tooLarge:
		return pass
	case !endsStatement(kind):
		return withhold
	case kind != msgError && p.pending > 1:
		p.pending--
		return withhold
	}
	roundTrip := &group{part: *p, outcome: g.outcome, tooLarge: g.tooLarge, before: t.status, after: t.status}
	o := &roundTrip.outcome
	g.outcome, g.tooLarge, g.flushed = outcome{}, false, g.flushed[1:]
	// ROLLBACK TO has the tag of a ROLLBACK, but ends nothing.
	if o.status == inTransaction || o.status == noTransaction && p.endsTransaction {
		roundTrip.after = o.status
	}
	if kind == msgError { // the server skips the rest of the group
		g.flushed, g.outcome.errorCode = nil, o.errorCode
		if roundTrip.after == inTransaction {
			roundTrip.after = failedTransaction
		}
	}
	o.awaitsSync = o.errorCode == "" && roundTrip.after == noTransaction && !o.endedTransaction
	t.status = roundTrip.after
	t.recordOutcome(roundTrip)
	t.finished = roundTrip
	return askGate
}

// endsStatement reports whether a message says how a statement ended. If a reply is too large to withhold, only these
// messages are withheld.
func endsStatement(kind byte) bool {
	return kind == msgCommandComplete || kind == msgError || kind == msgPortalSuspended || kind == msgEmptyQuery
}

// stopWithholding marks the reply that the server sends now as too large.
func (t *roundTrips) stopWithholding() {
	if len(t.queue) > 0 {
		t.queue[0].tooLarge = true
	}
}

// onReady ends the oldest group, with the server's ReadyForQuery.
func (t *roundTrips) onReady(g *group, f frame) handling {
	g.before, g.after = t.status, noTransaction
	if len(f.body) > 0 {
		g.after = f.body[0]
	}
	t.status = g.after
	t.queue = t.queue[1:]
	switch {
	case g.rolledBack:
		t.transaction = transaction{}
		t.finished = g
		return replace
	case !g.executes:
		return pass
	}
	t.recordOutcome(g)
	t.finished = g
	return askGate
}

// learnTypes keeps the types of a statement's parameters, from a ParameterDescription.
func (g *group) learnTypes(f frame) {
	var description pgproto3.ParameterDescription
	if len(g.describes) == 0 || description.Decode(f.body) != nil {
		return
	}
	g.describes, g.described = g.describes[1:], g.describes[0]
	if g.described != nil {
		g.described.oids = description.ParameterOIDs
	}
}

// copyIn notes that the server waits for COPY data. In the extended protocol it has a Sync already, and ignores that.
func (t *roundTrips) copyIn(g *group) {
	if !g.extended || !g.complete {
		return
	}
	for i, later := range t.queue {
		if later.endsCopy {
			t.queue = append(t.queue[:i], t.queue[i+1:]...)
			return
		}
	}
	g.absorbsSync = true
}

// replyFailing handles the server's reply to the substitute that failPart made.
func (g *group) replyFailing(f frame) handling {
	switch {
	case f.kind == msgNotification, f.kind == msgNotice, f.kind == msgParameterStatus:
		return pass
	case g.rolledBack:
		return drop
	case f.kind == msgError:
		return replace
	}
	return pass
}
