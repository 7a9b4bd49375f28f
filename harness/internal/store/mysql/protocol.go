package mysql

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/proxy"
	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/sqltext"
)

// Commands of a client: https://mariadb.com/kb/en/clientserver-protocol.
const (
	comQuit            = 0x01
	comInitDB          = 0x02
	comQuery           = 0x03
	comFieldList       = 0x04
	comPing            = 0x0e
	comChangeUser      = 0x11
	comPrepare         = 0x16
	comExecute         = 0x17
	comSendLongData    = 0x18
	comCloseStatement  = 0x19
	comFetch           = 0x1c
	comResetConnection = 0x1f
)

// protocol implements proxy.Protocol for one MySQL connection, after the login.
type protocol struct {
	*listener
	name         string               // of the database that the connection uses
	prepared     map[uint32]*prepared // by the server's number
	lastPrepared *prepared            // for an EXECUTE that is sent before the reply to its PREPARE
	unanswered   int                  // how many requests with statements have no reply yet
	transaction  transaction
	reply        reply // the one that is being read
}

func newProtocol(l *listener, database string) *protocol {
	return &protocol{listener: l, name: database, prepared: map[uint32]*prepared{}, lastPrepared: &prepared{}}
}

// transaction is what the server's replies have shown about the open transaction.
type transaction struct {
	open       bool
	wrote      bool // it has changed rows, or has run something that may have
	emptyWrite bool // a write matched no row
}

// prepared is the text of a query, or of a prepared statement.
type prepared struct {
	text       string
	statements []sqltext.Statement
	parameters int
	types      []byte       // two bytes for each parameter, from the last EXECUTE that had them
	sentBefore map[int]bool // the parameters of the next EXECUTE whose values have come already
}

// exchange contains a request's command, SQL and parameters, which are needed to parse its response. It is stored in
// proxy.Request.Raw.
type exchange struct {
	command byte
	*prepared
	values []string // of the parameters
}

// String is the SQL with its parameters.
func (e *exchange) String() string {
	text := history.Truncate(strings.TrimSpace(e.text), history.MaxShownBytes)
	for i, value := range e.values {
		text += fmt.Sprintf("\n$%d = %s", i+1, history.Truncate(value, valueShown))
	}
	return history.Truncate(text, history.MaxShownBytes)
}

// firstMessage returns the body of the first packet in data, joined with those that continue it. The size is 0 if that
// is incomplete.
func firstMessage(data []byte) (body []byte, size int) {
	var parts [][]byte
	for {
		f := &fields{rest: data[size:]}
		part := f.next(int(f.uint(headerSize) & maxBody))
		if size += headerSize + len(part); f.broken {
			return nil, 0
		}
		if len(part) < maxBody && parts == nil {
			return part, size
		}
		if parts = append(parts, part); len(part) < maxBody {
			return slices.Concat(parts...), size
		}
	}
}

// Server returns MySQL, even though the server is MariaDB.
func (*protocol) Server() string { return "MySQL" }

// Request parses the next MySQL command. Only commands that execute SQL are reported as events, where faults can be
// injected.
func (p *protocol) Request(data []byte) (proxy.Request, int, error) {
	body, size := firstMessage(data)
	if size == 0 {
		return proxy.Request{}, 0, nil
	}
	if p.reply.awaitsFile || len(body) == 0 { // LOAD DATA LOCAL sends a file, and then an empty packet
		p.reply.awaitsFile = len(body) > 0
		return proxy.Request{NoEvent: true}, size, nil
	}
	e, f := &exchange{command: body[0], prepared: &prepared{}}, &fields{rest: body[1:]}
	req := proxy.Request{NoEvent: true, Replies: 1, Raw: e}
	switch e.command {
	case comQuery:
		e.prepared = p.prepare(string(f.rest))
		if match := useStatement.FindStringSubmatch(e.text); match != nil {
			req.Replacement = p.use(match[1])
		}
		p.describe(&req, e)
	case comPrepare:
		e.prepared = p.prepare(string(f.rest))
		p.lastPrepared = e.prepared
	case comExecute:
		e.prepared = p.statementOf(f)
		e.values = e.readParameters(f)
		p.describe(&req, e)
	case comInitDB:
		req.Replacement = p.use(string(f.rest))
	case comChangeUser: // all users are one
		req.Replacement = packet(0, []byte{comResetConnection})
	case comSendLongData:
		statement := p.statementOf(f)
		if req.Replies = 0; statement.sentBefore == nil {
			statement.sentBefore = map[int]bool{}
		}
		statement.sentBefore[int(f.uint(2))] = true
	case comCloseStatement:
		delete(p.prepared, uint32(f.uint(4)))
		fallthrough
	case comQuit:
		req.Replies = 0
	}
	return req, size, nil
}

func (p *protocol) statementOf(f *fields) *prepared {
	return cmp.Or(p.prepared[uint32(f.uint(4))], p.lastPrepared)
}

// useStatement matches a query that only chooses the database.
var useStatement = regexp.MustCompile("(?i)^\\s*use\\s+`?([^`;\\s]+)`?[\\s;]*$")

// use records a switch to the named database, and returns the COM_INIT_DB packet for it. The name may be an alias: see
// Database.resolve.
func (p *protocol) use(name string) []byte {
	if resolved, err := p.database.resolve(p.ctx, name); err == nil { // otherwise the server says what is wrong
		name = resolved
	}
	p.name = name
	return packet(0, append([]byte{comInitDB}, name...))
}

// prepare parses SQL text. It strips the default database's name, which some ORMs add, from table names ("shop.orders"
// becomes "orders"), so that they match the recorded row changes.
func (p *protocol) prepare(text string) *prepared {
	statements := parse(text)
	home := cmp.Or(p.database.slot.original.home, p.name)
	for i := range statements {
		statements[i].Object = strings.TrimPrefix(statements[i].Object, home+".")
	}
	return &prepared{text: text, statements: statements}
}

// readParameters decodes the parameter values of a COM_STMT_EXECUTE packet as strings. f must be positioned after the
// statement ID.
func (s *prepared) readParameters(f *fields) (values []string) {
	if s.parameters == 0 {
		return nil
	}
	f.next(1 + 4) // flags, and the number of repeats
	nulls := f.next(bitmapSize(s.parameters))
	if f.uint(1) == 1 {
		s.types = slices.Clone(f.next(2 * s.parameters))
	}
	for i := range len(s.types) / 2 {
		switch {
		case s.sentBefore[i]:
			values = append(values, "…")
		case hasBit(nulls, i):
			values = append(values, "null")
		default:
			values = append(values, readBinary(f, s.types[2*i], s.types[2*i+1] != 0))
		}
	}
	s.sentBefore = nil
	return values
}

// describe fills in req from the SQL statements in e: their verbs, the tables that they write, and the event names that
// breakpoints can match.
func (p *protocol) describe(req *proxy.Request, e *exchange) {
	sql, mayWrite := &proxy.SQL{}, p.unanswered > 0
	p.unanswered++
	req.Access, req.Detail = history.Begins, proxy.DetailOf(e.text[:min(len(e.text), history.MaxShownBytes)])
	for i, each := range e.statements {
		if i == 0 {
			req.Command = each.HistoryCommand()
		} else {
			sql.Then = append(sql.Then, each.HistoryCommand())
		}
		if each.Writes && !slices.Contains(sql.Writes, each.Object) {
			sql.Writes = append(sql.Writes, each.Object)
		}
		req.Access, sql.RollsBack = min(req.Access, each.Access), each.Verb == "rollback"
		req.NoEvent = req.NoEvent && slices.ContainsFunc(p.database.spec.Ignore, func(ignored string) bool {
			return sqltext.Normalized(standard(ignored)) == sqltext.Normalized(each.Text)
		})
		if each.Verb == "commit" || sql.RollsBack {
			wrote := mayWrite || p.transaction.wrote
			sql.Idle = !wrote && len(e.statements) == 1
			sql.EmptyWrite = sql.Idle && p.transaction.emptyWrite
			if each.Verb == "commit" && (wrote || sql.EmptyWrite) && !slices.Contains(sql.Names, history.CommitName) {
				sql.Names = append(sql.Names, history.CommitName)
			}
		}
		mayWrite = mayWrite || each.Access <= history.Changes
		for _, name := range p.namesOf(each, e) {
			if !slices.Contains(sql.Names, name) {
				sql.Names = append(sql.Names, name)
			}
		}
		p.notePoll(each, e)
	}
	req.SQL = sql
}

// namesOf returns the names of the user-defined events whose SQL pattern and parameters match a statement.
func (p *protocol) namesOf(statement sqltext.Statement, e *exchange) (names []string) {
	for _, event := range p.events {
		asSent := statement
		if len(e.statements) == 1 {
			asSent.Text = e.text
		}
		fits := event.Matches(asSent)
		if fits && len(event.Params) > 0 && e.command == comQuery {
			p.doubt(
				store.EventGap{Event: event.Name, Reason: fmt.Sprintf("can't tell whether event %s happened: it names "+
					"parameters, but this driver writes their values into the statement: use contains", event.Name)},
			)
		}
		for number, wanted := range event.Params {
			fits = fits && number <= len(e.values) && e.values[number-1] == wanted
		}
		if fits {
			names = append(names, event.Name)
		}
	}
	return names
}

func (p *protocol) notePoll(statement sqltext.Statement, e *exchange) {
	if !p.database.spec.Scenario.NotesPolls {
		return
	}
	p.database.polls.Note(statement.Text)
	for i, value := range e.values {
		p.database.polls.NoteParameter(statement.Text, i+1, value)
	}
}

// MySQL error numbers.
const (
	accessDenied = 1045
	unknownError = 1105
	deadlock     = 1213
)

// serverErrors are frequent errors as the server sends them. Frameworks decide by the number or by the text whether to
// try again.
var serverErrors = map[uint16]struct{ state, text string }{
	1040:         {"08004", "Too many connections"},
	accessDenied: {"28000", "Access denied"},
	1053:         {"08S01", "Server shutdown in progress"},
	1062:         {"23000", "Duplicate entry '1' for key 'PRIMARY'"},
	1064:         {"42000", "You have an error in your SQL syntax"},
	1205:         {"", "Lock wait timeout exceeded; try restarting transaction"},
	deadlock:     {"40001", "Deadlock found when trying to get lock; try restarting transaction"},
	1290:         {"", "The MySQL server is running with the --read-only option so it cannot execute this statement"},
	1317:         {"70100", "Query execution was interrupted"},
	1792:         {"25006", "Cannot execute statement in a READ ONLY transaction"},
}

// generalState is the SQLSTATE of errors that have none of their own.
const generalState = "HY000"

// errorBody builds a MySQL error packet. An empty state defaults to the SQLSTATE of the error number.
func errorBody(number uint16, state string) []byte {
	known := serverErrors[number]
	state = cmp.Or(state, known.state, generalState)
	text := cmp.Or(known.text, "this statement fails, as the scenario says")
	return append(binary.LittleEndian.AppendUint16([]byte{errHeader}, number), "#"+state+text...)
}

// Failure returns the error response for a SQLSTATE or error number. A deadlock or a failed COMMIT rolls the
// transaction back. After any other error the transaction stays open, and the server receives a ping instead of the
// request.
func (p *protocol) Failure(code string, req *proxy.Request) (errorReply, substitute []byte) {
	number, state := uint16(unknownError), ""
	if len(code) == len(generalState) {
		state = code
		for each, known := range serverErrors {
			if known.state == state {
				number = each
			}
		}
	} else if given, err := strconv.ParseUint(code, 10, 16); err == nil {
		number = uint16(given)
	}
	substitute = []byte{comPing}
	if number == deadlock || req.Verb == "commit" {
		substitute = append([]byte{comQuery}, "rollback"...)
	}
	return packet(1, errorBody(number, state)), packet(0, substitute)
}
