package proxy

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"regexp"
	"strings"
)

// mysqlBegins is how the greeting of MySQL and MariaDB begins.
var mysqlBegins = regexp.MustCompile(`(?s)^..\x00\x00\x0a\d`)

// mysql reads the protocol of MySQL and MariaDB (https://dev.mysql.com/doc/dev/mysql-server/latest/PAGE_PROTOCOL.html).
type mysql struct {
	label    func(text string) string
	prepared map[uint32]string // the labels of prepared statements, by their numbers
	latest   string            // the label of the statement that was prepared last
	loggedIn bool
	opaque   error // why nothing more can be read, or nil
	brief    bool  // there is no packet between definitions and rows (CLIENT_DEPRECATE_EOF)

	// How far the current reply has been read:
	at   int  // in bytes
	left int  // how many definitions of columns and parameters are still to come
	rows bool // rows come after them, and a packet that ends them
}

func newMySQL(label func(text string) string) *mysql {
	return &mysql{label: label, prepared: map[uint32]string{}}
}

// Flags in a client's login: CLIENT_COMPRESS and its zstd variant, CLIENT_SSL, CLIENT_DEPRECATE_EOF.
const (
	compresses = 1<<5 | 1<<26
	encrypts   = 1 << 11
	isBrief    = 1 << 24
)

// Commands of a client.
const (
	quits, queries, prepares, executes, sendsMore, forgets = 0x01, 0x03, 0x16, 0x17, 0x18, 0x19
)

// preparing begins the label of a request that prepares a statement. Only its execution is an event.
const preparing = "prepare "

// padding is how many zeros are added to a packet, so that every field can be read even if the packet is too short.
const padding = 32

// packet is the first packet in a text, or nil if a part of it is missing. Its header has the body's length, and the
// packet's number within its command.
func packet(of []byte) []byte {
	if len(of) < 4 {
		return nil
	}
	if size := 4 + int(of[0]) + int(of[1])<<8 + int(of[2])<<16; size <= len(of) {
		return of[:size]
	}
	return nil
}

// Server returns MySQL.
func (*mysql) Server() string { return "MySQL" }

// Request reads a packet. Only one with number 0 is a command. The others belong to what came before, such as the
// login.
func (m *mysql) Request(sent []byte) (Request, int, error) {
	if m.opaque != nil && len(sent) > 0 {
		return Request{}, 0, m.opaque
	}
	own := packet(sent)
	if own == nil {
		return Request{}, 0, nil
	}
	body := append(own[4:len(own):len(own)], make([]byte, padding)...)
	if own[3] > 0 || len(own) == 4 {
		if !m.loggedIn {
			m.logIn(binary.LittleEndian.Uint32(body))
		}
		return Request{NoEvent: true}, len(own), nil
	}
	asked := Request{Replies: 1}
	switch text := firstText(own[5:]); body[0] {
	case queries:
		asked.Label, asked.Detail = m.label(text), detailOf(text)
	case prepares:
		m.latest = m.label(text)
		asked.Label, asked.NoEvent = preparing+m.latest, true
	case executes:
		asked.Label = cmp.Or(m.prepared[binary.LittleEndian.Uint32(body[1:])], m.latest)
	case quits, sendsMore, forgets:
		asked.NoEvent, asked.Replies = true, 0
	default:
		asked.NoEvent = true
	}
	return asked, len(own), nil
}

func (m *mysql) logIn(how uint32) {
	m.loggedIn, m.brief = true, how&isBrief != 0
	switch {
	case how&encrypts != 0:
		m.opaque = errors.New("it is encrypted")
	case how&compresses != 0:
		m.opaque = errors.New("it is compressed")
	}
}

// Reply reads all packets of the reply to a command.
func (m *mysql) Reply(said []byte, to *Request) (Reply, int, error) {
	if to == nil {
		return Reply{}, len(said), nil
	}
	for {
		own := packet(said[m.at:])
		if own == nil {
			return Reply{}, 0, nil
		}
		m.at += len(own)
		if reply, ends := m.read(append(own[4:len(own):len(own)], make([]byte, padding)...), len(own)-4, to); ends {
			size := m.at
			m.at, m.left, m.rows = 0, 0, false
			return reply, size, nil
		}
	}
}

// read reads a packet of a reply, and tells whether that is the last one. Size is the body's real length, without
// padding.
func (m *mysql) read(body []byte, size int, to *Request) (reply Reply, ends bool) {
	name, prepares := strings.CutPrefix(to.Label, preparing)
	prepares = prepares && to.NoEvent
	const goesOn = 8 // the status flag for another result
	switch first := body[0]; {
	case m.left > 0:
		m.left--
		return reply, m.left == 0 && prepares
	case first == 0xff:
		return Reply{Error: string(bytes.TrimPrefix(body[3:9], []byte("#")))}, true
	case m.rows && first == 0xfe && size < 9 && !m.brief:
		m.rows = false
		return reply, body[3]&goesOn == 0
	case m.rows && (first != 0xfe || size >= 1<<24-1):
		return reply, false
	case prepares:
		m.prepared[binary.LittleEndian.Uint32(body[1:])] = name
		for _, count := range []uint16{binary.LittleEndian.Uint16(body[5:]), binary.LittleEndian.Uint16(body[7:])} {
			m.left += m.definitions(int(count))
		}
		return reply, m.left == 0
	case first == 0 || first == 0xfe || to.NoEvent:
		m.rows = false
		status := body[1+numberSize(body[1:]):]
		return reply, to.NoEvent || status[numberSize(status)]&goesOn == 0
	}
	columns := int(body[0])
	if columns == 0xfc {
		columns = int(binary.LittleEndian.Uint16(body[1:]))
	}
	m.left, m.rows = m.definitions(columns), true
	return reply, false
}

// definitions is how many packets come for a number of columns.
func (m *mysql) definitions(columns int) int {
	if columns > 0 && !m.brief {
		columns++
	}
	return columns
}

// numberSize returns the size of a length-encoded integer, from its first byte.
func numberSize(at []byte) int { return max(1, map[byte]int{0xfc: 3, 0xfd: 4, 0xfe: 9}[at[0]]) }

// Failure is an error with an SQLSTATE. The server gets a ping instead of the request.
func (*mysql) Failure(code string, _ *Request) (told, instead []byte) {
	if len(code) != 5 {
		code = "HY000"
	}
	text := "\xff\x51\x04#" + code + "this statement fails, as the scenario says"
	return append([]byte{byte(len(text)), 0, 0, 1}, text...), []byte{1, 0, 0, 0, 0x0e}
}
