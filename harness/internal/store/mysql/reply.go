package mysql

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/proxy"
	"lostreply/harness/internal/store/sqltext"
)

// The first bytes of a server's packets.
const okHeader, fileHeader, eofHeader, errHeader = 0x00, 0xfb, 0xfe, 0xff

// Flags in the server's status.
const inTransaction, moreResults, hasCursor = 0x01, 0x08, 0x40

const (
	rowsShown  = 10  // of each reply
	valueShown = 300 // bytes of each value
)

// reply is what has been read of the reply to a command.
type reply struct {
	size        int  // in bytes
	awaitsFile  bool // the worker sends a file before the reply goes on
	definitions int  // how many packets with columns or parameters are still to come, with the EOF after them
	inRows      bool
	columns     []column
	rows        int // found or changed
	lines       []string
	table       *history.Table
	errorCode   string
}

// replyText is the history.Message.Raw of a reply.
type replyText struct {
	history.RawText
	table *history.Table
}

// Table implements history.Tabular.
func (r replyText) Table() *history.Table { return r.table }

// Reply reads all packets of the reply to a command.
func (p *protocol) Reply(data []byte, req *proxy.Request) (proxy.Reply, int, error) {
	if req == nil { // the error before the server closes a connection
		return proxy.Reply{}, len(data), nil
	}
	r, e := &p.reply, req.Raw.(*exchange)
	for {
		body, size := firstMessage(data[r.size:])
		if size == 0 {
			return proxy.Reply{}, 0, nil
		}
		r.size += size
		if len(body) > 0 && body[0] == fileHeader && r.definitions == 0 && !r.inRows && e.command == comQuery {
			size, r.size, r.awaitsFile = r.size, 0, true
			return proxy.Reply{Pushed: true}, size, nil
		}
		if p.readPacket(body, e) {
			result, size := p.outcome(req, e), r.size
			*r = reply{}
			return result, size, nil
		}
	}
}

// readPacket reads a packet of a reply, and reports whether it is the last one.
func (p *protocol) readPacket(body []byte, e *exchange) (last bool) {
	r, f := &p.reply, &fields{rest: body}
	first := f.uint(1)
	switch isEOF := first == eofHeader && len(body) < 9; {
	case r.definitions > 0:
		if r.definitions--; !isEOF {
			r.columns = append(r.columns, readDefinition(&fields{rest: body}))
		}
		f.next(2)
		return r.definitions == 0 && (e.command == comPrepare || f.uint(2)&hasCursor != 0)
	case first == errHeader:
		number, state := f.uint(2), string(f.next(1 + len(generalState))[1:])
		if r.errorCode = state; state == generalState {
			r.errorCode = strconv.FormatUint(number, 10)
		}
		r.lines = append(r.lines, fmt.Sprintf("%s (error %d)", f.rest, number))
		p.transaction.open = p.transaction.open && number != deadlock
		return true
	case isEOF:
		f.next(2)
		r.inRows = false
		return p.readStatus(f)
	case e.command == comFieldList || e.command == comFetch:
		return false
	case r.inRows:
		if r.rows++; r.rows <= rowsShown {
			r.showRow(&fields{rest: body}, e.command == comExecute)
		}
		return false
	case e.command == comPrepare:
		p.prepared[uint32(f.uint(4))] = e.prepared
		columns := int(f.uint(2))
		e.parameters = int(f.uint(2))
		r.definitions = columns + min(columns, 1) + e.parameters + min(e.parameters, 1)
		return r.definitions == 0
	case first == okHeader:
		r.rows += int(f.length())
		f.length() // the id that it has inserted
		return p.readStatus(f)
	case e.command != comQuery && e.command != comExecute: // such as the text of COM_STATISTICS
		return true
	}
	r.definitions, r.inRows, r.columns = int((&fields{rest: body}).length())+1, true, nil
	return false
}

func (p *protocol) readStatus(f *fields) (last bool) {
	status := f.uint(2)
	p.transaction.open = status&inTransaction != 0
	return status&moreResults == 0
}

// outcome summarizes a completely parsed response as a proxy.Reply, and updates the connection's transaction state.
func (p *protocol) outcome(req *proxy.Request, e *exchange) proxy.Reply {
	r, t := &p.reply, &p.transaction
	result := proxy.Reply{Error: r.errorCode, InTransaction: t.open}
	if sql := req.SQL; sql != nil {
		p.unanswered--
		some := func(is func(sqltext.Statement) bool) bool { return slices.ContainsFunc(e.statements, is) }
		counts := func(s sqltext.Statement) bool { return s.Writes || s.Command == "SELECT" }
		// Nothing shows what a procedure or a function has done. With a cursor, the rows are still to come.
		hidden := some(func(s sqltext.Statement) bool {
			return s.Access == history.Unknown && (s.Verb == "call" || s.Verb == "do" || s.Verb == "execute" ||
				s.Command == "SELECT" && r.rows > 0)
		})
		empty := r.errorCode == "" && r.rows == 0 && !r.inRows && !hidden && some(counts) &&
			!slices.Contains(sql.Names, history.CommitName)
		result.Idle, result.EmptyWrite = sql.Idle || empty, sql.EmptyWrite || empty && len(sql.Writes) > 0
		t.wrote = t.wrote || r.errorCode == "" && (hidden || r.rows > 0 && req.Access <= history.Changes)
		t.emptyWrite = t.emptyWrite || result.EmptyWrite
		if r.errorCode == "" && some(counts) {
			result.Detail = fmt.Sprint(e.statements[len(e.statements)-1].Command, " ", r.rows)
		}
		text := strings.TrimSpace(strings.Join(append(r.lines, result.Detail), "\n"))
		result.Raw = replyText{history.RawText(history.Truncate(text, history.MaxShownBytes)), r.table}
	}
	if !t.open || req.Verb == "begin" && len(e.statements) == 1 {
		*t = transaction{open: t.open}
	}
	return result
}

// readDefinition reads the description of a column in a result.
func readDefinition(f *fields) column {
	const unsignedFlag = 32
	for range 4 { // the catalog, the database, and two names of the table
		f.sized()
	}
	c := column{name: string(f.sized())}
	f.sized()
	f.next(1 + 2 + 4)
	c.kind = byte(f.uint(1))
	c.unsigned = f.uint(2)&unsignedFlag != 0
	return c
}

// showRow adds a row to the text of the reply. The rows of a prepared statement are binary.
func (r *reply) showRow(f *fields, isBinary bool) {
	const firstBit, null = 2, 0xfb
	var names, cells []string
	var nulls []byte
	if isBinary {
		f.next(1)
		nulls = f.next(bitmapSize(len(r.columns) + firstBit))
	}
	for i, c := range r.columns {
		cell := "null"
		switch {
		case hasBit(nulls, firstBit+i):
		case isBinary:
			cell = readBinary(f, c.kind, c.unsigned)
		case len(f.rest) > 0 && f.rest[0] == null:
			f.next(1)
		default:
			cell = printable(f.sized())
		}
		names, cells = append(names, c.name), append(cells, history.Truncate(cell, valueShown))
	}
	if r.rows == 1 {
		r.lines = append(r.lines, strings.Join(names, "  "))
	}
	r.lines = append(r.lines, strings.Join(cells, "  "))
	if r.table == nil {
		r.table = &history.Table{Columns: names}
	}
	if len(r.table.Rows) < history.TableRows && slices.Equal(r.table.Columns, names) {
		r.table.Rows = append(r.table.Rows, cells)
	}
}

// readBinary reads a parameter of a prepared statement, or a value in its result.
func readBinary(f *fields, kind byte, unsigned bool) string {
	switch kind {
	case typeNull:
		return "null"
	case typeTiny, typeShort, typeLong, typeLongLong:
		return readInteger(f, integerSizes[kind], unsigned)
	case typeInt24:
		return readInteger(f, 4, unsigned)
	case typeYear:
		return readInteger(f, 2, unsigned)
	case typeFloat, typeDouble:
		return readFloat(f, kind)
	case typeDate, typeDatetime, typeTimestamp:
		t := &fields{rest: f.sized()} // parts that are zero may be left out at the end
		return fmt.Sprintf("%04d-%02d-%02d %02d:%02d:%02d.%06d",
			t.uint(2), t.uint(1), t.uint(1), t.uint(1), t.uint(1), t.uint(1), t.uint(4))
	case typeTime:
		t := &fields{rest: f.sized()}
		return fmt.Sprintf("%s%02d:%02d:%02d.%06d",
			strings.Repeat("-", int(t.uint(1))), 24*t.uint(4)+t.uint(1), t.uint(1), t.uint(1), t.uint(4))
	}
	return printable(f.sized())
}
