package wire

import (
	"bytes"
	"slices"

	"lostreply/harness/history"
)

// part summarizes consecutive client messages that the proxy buffers and forwards together, such as Parse, Bind,
// Execute and Sync. Once forwarded, it is added to a group.
type part struct {
	messages  int
	extended  bool // it uses the extended protocol: Parse, Bind, Execute
	endsGroup bool // it ends its group: the reply will end with a ReadyForQuery
	flushes   bool // it ends with a Flush
	executes  bool // it executes more than pings, so the gate is asked about it
	pending   int  // its Executes that have no reply yet

	batches         []*batch // what it executes; consecutive repeats are listed once
	names           []string
	first           *statement
	endsTransaction bool // it has a COMMIT or ROLLBACK
	rollbacks       int  // how many ROLLBACKs it has
	doesWork        bool // it does more than begin and end transactions
	mayWrite        bool // it may do more than read
	notifies        bool // it calls pg_notify
	hidesWrites     bool // see sqltext.Statement

	idle       bool               // it found nothing, or ends a transaction that wrote nothing
	emptyWrite bool               // it is idle, and a write of its transaction matched no row
	request    *history.Operation // as the gate has recorded it
	describes  []*prepared        // the statements that it asks the server to describe
	transcript *transcript
}

// add records the statements of one Query or Execute message in p.
func (p *part) add(e execution) {
	if p.transcript == nil {
		p.transcript = &transcript{}
	}
	p.transcript.executed = append(p.transcript.executed, e.prepared)
	if !e.batch.isRoundTrip() {
		return
	}
	p.executes = true
	if last := len(p.batches) - 1; last < 0 || p.batches[last] != e.batch {
		p.batches = append(p.batches, e.batch)
	}
	p.addNames(e.names)
	for _, stmt := range e.batch.statements {
		if p.first == nil {
			p.first = stmt
		}
		p.endsTransaction = p.endsTransaction || stmt.endsTransaction
		p.notifies = p.notifies || stmt.Notifies
		p.hidesWrites = p.hidesWrites || stmt.HidesWrites
		if !isNeutral(stmt.Command) {
			p.doesWork = true
			p.mayWrite = p.mayWrite || stmt.Access != history.Reads
		}
		if stmt.Command == history.RolledBack {
			p.rollbacks++
		}
	}
	if e.batch.unknown {
		p.doesWork, p.mayWrite = true, true
	}
}

func (p *part) addNames(names []string) {
	for _, name := range names {
		if !slices.Contains(p.names, name) {
			p.names = append(p.names, name)
		}
	}
}

// group tracks the client messages that one ReadyForQuery answers: a simple Query, or all extended-protocol messages up
// to a Sync.
type group struct {
	part
	complete  bool      // its last message has been forwarded
	described *prepared // the server describes its columns next
	// flushed are parts that end with a Flush, and have no reply yet. Each is a round trip of its own: the worker may
	// wait for the reply before it sends more.
	flushed []part
	// tooLarge: the reply is too large to withhold. The worker gets everything but the messages that end a statement.
	tooLarge bool
	// For COPY in the extended protocol, the worker sends two Syncs, and the server ignores the first. absorbsSync:
	// this is the COPY, and its second Sync is still to come. endsCopy: this is a second Sync that came before the
	// server replied to the COPY.
	absorbsSync, endsCopy bool

	failsWith     string // the SQLSTATE that the scenario wants, if any
	rolledBack    bool   // the server got a ROLLBACK in its place
	outcome       outcome
	before, after byte // the transaction status
}

// addPart merges the client messages that are being forwarded, summarized by p, into the group.
func (g *group) addPart(p part) {
	g.complete = p.endsGroup
	g.extended = g.extended || p.extended
	g.describes = append(g.describes, p.describes...)
	if !p.executes {
		return
	}
	g.rollbacks += p.rollbacks
	if !p.flushes {
		p.extended, p.describes, p.rollbacks = g.extended, g.describes, g.rollbacks
		g.part = p
	} else if g.outcome.errorCode == "" { // after an error, the server skips the rest of the group
		g.flushed = append(g.flushed, p)
	}
}

// awaitsRest reports whether the server has answered all statements forwarded so far, and is waiting for the client's
// remaining messages up to Sync.
func (g *group) awaitsRest() bool {
	return !g.complete && !g.executes && g.failsWith == "" && len(g.flushed) == 0
}

// withholds reports whether the proxy buffers the server's response until ReadyForQuery, so that a fault can be
// injected before the worker sees any of it.
func (g *group) withholds() bool { return g.executes && g.complete && g.failsWith == "" }

// outcome summarizes the server's reply to a round trip.
type outcome struct {
	text       []byte // command tags and SQLSTATEs
	found      bool   // a statement returned or changed something, or failed
	empty      bool   // a statement found nothing
	wrote      bool   // a statement changed rows, or notified others
	emptyWrite bool   // a write matched no row
	errorCode  string // as in history.Event
	awaitsSync bool   // as in history.Event

	status           byte // the transaction status after its latest BEGIN, COMMIT or ROLLBACK; 0 if there was none
	endedTransaction bool // a COMMIT or ROLLBACK came last
}

// maxOutcomeBytes limits the total length of the command tags, such as "UPDATE 1", that are recorded for one response.
const maxOutcomeBytes = 200

func (o *outcome) addText(word []byte) {
	if len(o.text)+len(word) > maxOutcomeBytes {
		if !bytes.HasSuffix(o.text, []byte("...")) {
			o.text = append(o.text, ", ..."...)
		}
		return
	}
	if len(o.text) > 0 {
		o.text = append(o.text, ", "...)
	}
	o.text = append(o.text, word...)
}

// addTag adds a command tag, such as "UPDATE 1". Its number says whether the command found anything.
func (o *outcome) addTag(tag []byte) {
	o.addText(tag)
	o.endedTransaction = false
	last := tag[bytes.LastIndexByte(tag, ' ')+1:]
	switch {
	case len(last) > 0 && '0' <= last[0] && last[0] <= '9':
		none := len(last) == 1 && last[0] == '0'
		writes := writeCommands[string(tag[:bytes.IndexByte(tag, ' ')])]
		o.empty, o.found = o.empty || none, o.found || !none
		o.emptyWrite, o.wrote = o.emptyWrite || writes && none, o.wrote || writes && !none
	case !isNeutral(string(tag)):
		o.found = true
		o.wrote = o.wrote || string(tag) == "NOTIFY"
	case string(tag) == "BEGIN", string(tag) == "START TRANSACTION":
		o.status = inTransaction
	case string(tag) == "COMMIT", string(tag) == "ROLLBACK":
		o.status, o.endedTransaction = noTransaction, true
	}
}

// writeCommands are the commands whose tag counts the rows that they changed.
var writeCommands = map[string]bool{"INSERT": true, "UPDATE": true, "DELETE": true, "MERGE": true}

// isNeutral reports whether a command, such as BEGIN or SET, neither reads nor writes rows.
func isNeutral(command string) bool {
	switch command {
	case "BEGIN", "START TRANSACTION", "COMMIT", "ROLLBACK", "SAVEPOINT", "RELEASE", "SET":
		return true
	}
	return false
}

// request builds the history.Operation for the buffered client request. If the request ends a transaction, wrote says
// whether that transaction has written anything.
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

// describe summarizes all statements in p as one history.Operation.
func (p *part) describe() history.Operation {
	op := history.Operation{Kind: history.Query, Server: "PostgreSQL", Transactional: true, Access: history.Begins}
	var commands []history.Command
	for _, batch := range p.batches {
		if batch.unknown {
			commands, op.Access = append(commands, history.Command{Verb: "execute"}), history.Unknown
		}
		for _, stmt := range batch.statements {
			commands, op.Access = append(commands, stmt.HistoryCommand()), min(op.Access, stmt.Access)
			op.RollsBack = stmt.Verb == "rollback"
			if table := history.WithoutDefaultSchema(stmt.Object); stmt.Writes && !slices.Contains(op.Writes, table) {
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
