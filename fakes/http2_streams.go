package fakes

import (
	"encoding/binary"

	"golang.org/x/net/http2"
)

// streamCounter counts the calls on an HTTP/2 connection, by the headers of its frames (RFC 9113, section 4.1).
// net/http does not wait for its handlers when the connection ends. Without the count, a call that was sent just before
// the end could be missing in the journal.
type streamCounter struct {
	header     []byte // of the current frame, or the part that has been read
	remaining  int    // bytes of the current frame's payload that are still to be read
	lastStream uint32 // the stream of the latest call

	received, served int // calls that were read, and that have a handler; the server's mutex guards them
}

const frameHeaderBytes = 9

// newStreamCounter makes a counter for a new connection. The client first sends a fixed preface. To skip it, the
// counter starts as if it had read a frame's header, and the preface were that frame's payload.
func newStreamCounter() *streamCounter {
	return &streamCounter{header: make([]byte, frameHeaderBytes), remaining: len(http2.ClientPreface)}
}

// read takes the next bytes of the connection. It returns the number of calls whose headers end in these bytes.
func (s *streamCounter) read(data []byte) (calls int) {
	for len(data) > 0 {
		if missing := frameHeaderBytes - len(s.header); missing > 0 {
			part := min(missing, len(data))
			s.header, data = append(s.header, data[:part]...), data[part:]
			if len(s.header) < frameHeaderBytes {
				return calls
			}
			s.remaining = int(binary.BigEndian.Uint32(s.header) >> 8)
		}
		part := min(s.remaining, len(data))
		s.remaining, data = s.remaining-part, data[part:]
		if s.remaining > 0 {
			return calls
		}
		kind, flags, stream := http2.FrameType(s.header[3]), http2.Flags(s.header[4]), binary.BigEndian.Uint32(s.header[5:])
		hasHeaders := kind == http2.FrameHeaders || kind == http2.FrameContinuation
		if hasHeaders && flags.Has(http2.FlagHeadersEndHeaders) && stream > s.lastStream {
			s.lastStream = stream
			calls++
		}
		s.header = s.header[:0]
	}
	return calls
}

// countCalls counts the calls in what was read. If the connection has ended, it returns only when each call has a
// handler, or the server is closed.
func (c *connection) countCalls(data []byte, err error) {
	calls := c.streams.read(data)
	c.server.mutex.Lock()
	defer c.server.mutex.Unlock()
	c.streams.received += calls
	for err != nil && c.streams.served < c.streams.received && c.server.ctx.Err() == nil {
		changed := c.server.changed
		c.server.mutex.Unlock()
		select {
		case <-changed:
		case <-c.server.ctx.Done():
		}
		c.server.mutex.Lock()
	}
}
