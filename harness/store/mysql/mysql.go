// Package mysql reads the protocol of MySQL and MariaDB. lostreply does not start such a server: a system runs it as a
// sidecar.
package mysql

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"regexp"
	"slices"
	"strconv"

	"lostreply/harness/history"
	"lostreply/harness/proxy"
)

// greeting matches the start of a MySQL or MariaDB handshake.
var greeting = regexp.MustCompile(`(?s)^..\x00\x00\x0a\d`)

// mysql reads one connection: see https://dev.mysql.com/doc/dev/mysql-server/latest/PAGE_PROTOCOL.html.
type mysql struct {
	commandOf    func(text string) history.Command
	prepared     map[uint32]history.Command // by id
	lastPrepared history.Command            // for an EXECUTE that is sent before the reply to its PREPARE has given the id
	loggedIn     bool
	unreadable   error // why nothing more can be read, or nil
	deprecateEOF bool  // there is no packet between definitions and rows (CLIENT_DEPRECATE_EOF)

	// How far the current reply has been read:
	offset          int  // in bytes
	definitionsLeft int  // how many definitions of columns and parameters are still to come
	inRows          bool // after the definitions, rows follow until a closing packet
}

// Recognize reports whether a connection's first bytes are the greeting of such a server.
func Recognize(first []byte) bool { return greeting.Match(first) }

// New returns the reader for one connection. CommandOf finds the verb and the object of a statement.
func New(commandOf func(text string) history.Command) proxy.Protocol {
	return &mysql{commandOf: commandOf, prepared: map[uint32]history.Command{}}
}

// Capability flags in a client's login. clientCompress covers both zlib and zstd.
const (
	clientCompress     = 1<<5 | 1<<26
	clientSSL          = 1 << 11
	clientDeprecateEOF = 1 << 24
)

// Commands of a client.
const (
	comQuit             = 0x01
	comQuery            = 0x03
	comStmtPrepare      = 0x16
	comStmtExecute      = 0x17
	comStmtSendLongData = 0x18
	comStmtClose        = 0x19
)

// The first bytes of a server's packets. With clientDeprecateEOF, an OK packet can begin with eofHeader, too.
const okHeader, eofHeader, errHeader = 0x00, 0xfe, 0xff

// paddedBody returns a packet's body with zeros added, so that every field can be read even if the packet is too short.
func paddedBody(packet []byte) []byte { return slices.Concat(packet[4:], make([]byte, 32)) }

// firstPacket returns the first packet in data, or nil if it is incomplete. Its header has the body's length, and the
// packet's number within its command.
func firstPacket(data []byte) []byte {
	if len(data) < 4 {
		return nil
	}
	if size := 4 + int(data[0]) + int(data[1])<<8 + int(data[2])<<16; size <= len(data) {
		return data[:size]
	}
	return nil
}

// Server returns MySQL.
func (*mysql) Server() string { return "MySQL" }

// Request reads a packet. A packet with the sequence number 0 is a command. Other packets continue an earlier round
// trip, such as the login.
func (m *mysql) Request(data []byte) (proxy.Request, int, error) {
	if m.unreadable != nil && len(data) > 0 {
		return proxy.Request{}, 0, m.unreadable
	}
	packet := firstPacket(data)
	if packet == nil {
		return proxy.Request{}, 0, nil
	}
	body := paddedBody(packet)
	if packet[3] > 0 || len(packet) == 4 {
		if !m.loggedIn {
			m.noteLogin(binary.LittleEndian.Uint32(body))
		}
		return proxy.Request{NoEvent: true}, len(packet), nil
	}
	req := proxy.Request{Replies: 1}
	switch text := proxy.FirstText(packet[5:]); body[0] {
	case comQuery:
		req.Command, req.Detail = m.commandOf(text), proxy.DetailOf(text)
	case comStmtPrepare:
		m.lastPrepared = m.commandOf(text)
		req.Command, req.NoEvent, req.Prepares = m.lastPrepared, true, true // only its execution is an event
	case comStmtExecute:
		req.Command = cmp.Or(m.prepared[binary.LittleEndian.Uint32(body[1:])], m.lastPrepared)
	case comQuit, comStmtSendLongData, comStmtClose:
		req.NoEvent, req.Replies = true, 0
	default:
		req.NoEvent = true
	}
	return req, len(packet), nil
}

func (m *mysql) noteLogin(flags uint32) {
	m.loggedIn, m.deprecateEOF = true, flags&clientDeprecateEOF != 0
	switch {
	case flags&clientSSL != 0:
		m.unreadable = errors.New("it is encrypted")
	case flags&clientCompress != 0:
		m.unreadable = errors.New("it is compressed")
	}
}

// Reply reads all packets of the reply to a command.
func (m *mysql) Reply(data []byte, req *proxy.Request) (proxy.Reply, int, error) {
	if req == nil {
		return proxy.Reply{}, len(data), nil
	}
	for {
		packet := firstPacket(data[m.offset:])
		if packet == nil {
			return proxy.Reply{}, 0, nil
		}
		m.offset += len(packet)
		if reply, last := m.readReplyPacket(packet, req); last {
			size := m.offset
			m.offset, m.definitionsLeft, m.inRows = 0, 0, false
			return reply, size, nil
		}
	}
}

// readReplyPacket reads a packet of a reply, and reports whether it is the last one.
func (m *mysql) readReplyPacket(packet []byte, req *proxy.Request) (reply proxy.Reply, last bool) {
	body, size := paddedBody(packet), len(packet)-4
	const moreResults = 8 // SERVER_MORE_RESULTS_EXISTS
	switch first := body[0]; {
	case m.definitionsLeft > 0:
		m.definitionsLeft--
		return reply, m.definitionsLeft == 0 && req.Prepares
	case first == errHeader:
		return proxy.Reply{Error: string(bytes.TrimPrefix(body[3:9], []byte("#")))}, true
	case m.inRows && first == eofHeader && size < 9 && !m.deprecateEOF: // EOF after the rows
		m.inRows = false
		return reply, body[3]&moreResults == 0
	case m.inRows && (first != eofHeader || size >= 1<<24-1): // a row
		return reply, false
	case req.Prepares:
		m.prepared[binary.LittleEndian.Uint32(body[1:])] = req.Command
		for _, count := range []uint16{binary.LittleEndian.Uint16(body[5:]), binary.LittleEndian.Uint16(body[7:])} {
			m.definitionsLeft += m.definitionPackets(int(count))
		}
		return reply, m.definitionsLeft == 0
	case first == okHeader || first == eofHeader || req.NoEvent: // an OK packet; with deprecateEOF, it also ends rows
		m.inRows = false
		insertID := body[1+numberSize(body[1:]):] // it follows the count of rows
		status := insertID[numberSize(insertID)]
		return reply, req.NoEvent || status&moreResults == 0
	}
	columns := int(body[0]) // a result set begins with their count
	if columns == 0xfc {
		columns = int(binary.LittleEndian.Uint16(body[1:]))
	}
	m.definitionsLeft, m.inRows = m.definitionPackets(columns), true
	return reply, false
}

// definitionPackets returns how many packets define these columns, including any EOF packet.
func (m *mysql) definitionPackets(columns int) int {
	if columns > 0 && !m.deprecateEOF {
		columns++
	}
	return columns
}

// numberSize returns the size of a length-encoded integer, from its first byte.
func numberSize(data []byte) int { return max(1, map[byte]int{0xfc: 3, 0xfd: 4, 0xfe: 9}[data[0]]) }

// states has the SQLSTATE of frequent errors, by number: a duplicate key, a deadlock, a shutdown, a read-only
// transaction, an interrupted query, a syntax error and too many connections.
var states = map[uint16]string{
	1062: "23000", 1213: "40001", 1053: "08S01", 1792: "25006", 1317: "70100", 1064: "42000", 1040: "08004",
}

// Failure returns the error with this SQLSTATE or number. The server gets a ping instead of the request.
func (*mysql) Failure(code string, _ *proxy.Request) (errorReply, substitute []byte) {
	number, state := uint16(1105), "HY000" // an unknown error
	if len(code) == len(state) {
		state = code
		for known, its := range states {
			if its == state {
				number = known
			}
		}
	} else if given, err := strconv.ParseUint(code, 10, 16); err == nil {
		number, state = uint16(given), cmp.Or(states[uint16(given)], state)
	}
	text := string(binary.LittleEndian.AppendUint16([]byte{errHeader}, number)) + "#" + state +
		"this statement fails, as the scenario says"
	return append([]byte{byte(len(text)), 0, 0, 1}, text...), []byte{1, 0, 0, 0, 0x0e}
}
