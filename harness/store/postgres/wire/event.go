package wire

import "lostreply/harness/fault"

// requestEvent is the event of the round trip that has arrived and waits for the gate. Wrote tells whether the
// transaction that the round trip ends has written anything.
func (t *roundTrips) requestEvent(wrote bool) fault.Event {
	p := &t.part
	if p.endsTransaction && !wrote {
		t.markIdleEnd(p)
	}
	e := fault.Event{
		Phase: fault.Request, Names: p.names, Label: p.labels.String(), Access: p.access(),
		Idle: p.idle, EmptyWrite: p.emptyWrite, Raw: (*requestText)(p.transcript),
	}
	if !p.endsGroup {
		e.Detail = "flushed"
	}
	return e
}

// replyEvent is the event of the round trip that the server has just finished.
func (t *roundTrips) replyEvent() fault.Event {
	g := t.finished
	e := fault.Event{
		Phase: fault.Reply, Names: g.names, Label: g.labels.String(),
		RequestNth: g.numbers, Idle: g.idle, EmptyWrite: g.emptyWrite,
		ErrorCode: g.outcome.errorCode, InTransaction: g.after != noTransaction, AwaitsSync: g.outcome.awaitsSync,
		Raw: (*replyText)(g.transcript),
	}
	detail := make([]byte, 0, len(g.outcome.text)+16)
	detail = append(detail, g.outcome.text...)
	if g.before != g.after || g.after != noTransaction {
		detail = append(detail, ' ', '(', g.before, '>', g.after, ')')
	}
	if g.tooLarge {
		detail = append(detail, " too large to withhold: the worker has seen its rows"...)
	}
	if e.AwaitsSync {
		detail = append(detail, " not committed yet"...)
	}
	e.Detail = string(detail)
	return e
}

// access is the access of all statements of a part together.
func (p *part) access() fault.Access {
	var all []fault.Access
	for _, batch := range p.batches {
		if batch.unknown {
			return fault.Unknown
		}
		for _, stmt := range batch.statements {
			all = append(all, stmt.Access)
		}
	}
	return fault.JoinAccess(all...)
}
