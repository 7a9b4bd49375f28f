package wire

import (
	"slices"
	"strings"

	"lostreply/harness/history"
)

// request is the operation of the round trip that has arrived and waits for the gate. Wrote tells whether the
// transaction that the round trip ends has written anything.
func (t *roundTrips) request(wrote bool) history.Operation {
	p := &t.part
	if p.endsTransaction && !wrote {
		t.markIdleEnd(p)
	}
	op := p.describe()
	op.Names = p.names
	op.Request = history.Message{Idle: p.idle, EmptyWrite: p.emptyWrite, Raw: (*requestText)(p.transcript)}
	if !p.endsGroup {
		op.Request.Detail = "flushed"
	}
	return op
}

// reply is the reply to the round trip that the server has just finished.
func (t *roundTrips) reply() history.Message {
	g := t.finished
	reply := history.Message{
		Idle: g.idle, EmptyWrite: g.emptyWrite, Raw: (*replyText)(g.transcript),
		ErrorCode: g.outcome.errorCode, InTransaction: g.after != noTransaction, AwaitsSync: g.outcome.awaitsSync,
	}
	detail := make([]byte, 0, len(g.outcome.text)+16)
	detail = append(detail, g.outcome.text...)
	if g.before != g.after || g.after != noTransaction {
		detail = append(detail, ' ', '(', g.before, '>', g.after, ')')
	}
	if g.tooLarge {
		detail = append(detail, " too large to withhold: the worker has seen its rows"...)
	}
	if g.outcome.awaitsSync {
		detail = append(detail, " not committed yet"...)
	}
	reply.Detail = string(detail)
	return reply
}

// describe says what all statements of a part do together.
func (p *part) describe() history.Operation {
	op := history.Operation{Kind: history.Query, Server: "PostgreSQL", Transactional: true, Access: history.Begins}
	var commands []history.Command
	for _, batch := range p.batches {
		if batch.unknown {
			commands, op.Access = append(commands, history.Command{Verb: "execute"}), history.Unknown
		}
		for _, stmt := range batch.statements {
			commands, op.Access = append(commands, stmt.Asks()), min(op.Access, stmt.Access)
			op.RollsBack = stmt.Verb == "rollback"
			if table := strings.TrimPrefix(stmt.Object, "public."); stmt.Writes && !slices.Contains(op.Writes, table) {
				op.Writes = append(op.Writes, table) // without "public.", which ORMs always add
			}
		}
	}
	if commands = slices.Compact(commands); len(commands) > 1 {
		op.Then = commands[1:]
	}
	op.Command = commands[0]
	return op
}
