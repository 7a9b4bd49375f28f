package postgres

import (
	"encoding/binary"
	"fmt"
	"iter"

	"github.com/jackc/pgx/v5/pgproto3"

	"lostreply/harness/network"
)

// frame is one message.
type frame struct {
	kind byte
	body []byte
}

// headerSize is the size of a message's header: a byte for its kind, and four for its length.
const headerSize = 5

func (f frame) size() int { return headerSize + len(f.body) }

// errNotProtocol ends a connection on which one side does not speak PostgreSQL's protocol.
type errNotProtocol struct{ reason string }

func (e errNotProtocol) Error() string { return "not the PostgreSQL protocol: " + e.reason }

// cut reads the message at the beginning of bytes. It returns false if a part of it has not arrived yet.
func cut(bytes []byte) (frame, bool, error) {
	if len(bytes) < headerSize {
		return frame{}, false, nil
	}
	const longest = 1<<30 - 1 // PostgreSQL's MaxAllocSize
	length := binary.BigEndian.Uint32(bytes[1:headerSize])
	if length < 4 || length > longest {
		return frame{}, false, errNotProtocol{fmt.Sprintf("a message %q that claims to be %d bytes long", bytes[0], length)}
	}
	if len(bytes) <= int(length) {
		return frame{}, false, nil
	}
	return frame{kind: bytes[0], body: bytes[headerSize : 1+length]}, true, nil
}

// frames returns the whole messages in bytes.
func frames(bytes []byte) iter.Seq[frame] {
	return func(yield func(frame) bool) {
		for {
			next, ok, err := cut(bytes)
			if !ok || err != nil || !yield(next) {
				return
			}
			bytes = bytes[next.size():]
		}
	}
}

// intake cuts one direction of a connection into messages. Each is withheld until pass or drop is called.
type intake struct {
	network.Stream
	scanned int // the size of the messages that are withheld
}

// next is the next message. It returns false if more must be read first, with Fill.
func (i *intake) next() (frame, bool, error) {
	found, ok, err := cut(i.Waiting()[i.scanned:])
	if ok {
		i.scanned += found.size()
	}
	return found, ok, err
}

// withheld returns the messages that are withheld.
func (i *intake) withheld() []byte { return i.Waiting()[:i.scanned] }

// pass lets the next Flush send all messages so far.
func (i *intake) pass() {
	i.Pass(i.scanned)
	i.scanned = 0
}

// drop throws away everything that is withheld.
func (i *intake) drop() {
	i.Drop(i.scanned)
	i.scanned = 0
}

// encode writes out messages.
func encode(messages ...pgproto3.Message) []byte {
	var bytes []byte
	for _, each := range messages {
		bytes, _ = each.Encode(bytes) // only a message of a gigabyte fails
	}
	return bytes
}

// failure is an ErrorResponse with the fields that every client needs.
func failure(severity, sqlState, message string) *pgproto3.ErrorResponse {
	return &pgproto3.ErrorResponse{Severity: severity, SeverityUnlocalized: severity, Code: sqlState, Message: message}
}
