package fakes

import (
	"encoding/binary"

	"golang.org/x/net/http2"
)

// streams follows the calls on an HTTP/2 connection, by the headers of its frames (RFC 9113, section 4.1). net/http
// passes each frame from one goroutine to the next, and does not say when it has finished. That matters twice:
//   - It does not wait for its handlers when the connection ends. A call that was sent just before the end could be
//     missing in the journal.
//   - The clock must stand still while the worker waits for net/http.
//
// The server's mutex guards the fields.
type streams struct {
	arrived, sent    frames
	lastStream       uint32          // the stream of the latest call
	received, served int             // calls that were read, and that have a handler
	open             map[uint32]bool // the streams whose reply has not been sent
	waiting          int             // how many of them wait for a step or for the worker
	unacknowledged   int             // frames of the worker
}

// newStreams is for a new connection, on which the client first sends a fixed preface.
func newStreams() *streams {
	return &streams{arrived: frames{skip: len(http2.ClientPreface)}, open: map[uint32]bool{}}
}

func (s *streams) noteArrived(frame http2.FrameHeader) {
	switch frame.Type {
	case http2.FrameHeaders, http2.FrameContinuation:
		if frame.Flags.Has(http2.FlagHeadersEndHeaders) && frame.StreamID > s.lastStream {
			s.lastStream, s.open[frame.StreamID] = frame.StreamID, true
			s.received++
		}
	case http2.FrameRSTStream:
		delete(s.open, frame.StreamID)
	case http2.FrameSettings, http2.FramePing:
		if !frame.Flags.Has(http2.FlagSettingsAck) {
			s.unacknowledged++
		}
	}
}

func (s *streams) noteSent(frame http2.FrameHeader) {
	switch frame.Type {
	case http2.FrameHeaders, http2.FrameData, http2.FrameRSTStream:
		if frame.Type == http2.FrameRSTStream || frame.Flags.Has(http2.FlagDataEndStream) {
			delete(s.open, frame.StreamID)
		}
	case http2.FrameSettings, http2.FramePing:
		if frame.Flags.Has(http2.FlagSettingsAck) { // one may answer several frames with settings
			s.unacknowledged = 0
		}
	}
}

// frames splits one direction of a connection into frames.
type frames struct {
	skip   int    // bytes before the next header
	header []byte // the part of it that has come
	last   *http2.FrameHeader
}

const frameHeaderBytes = 9

// read takes the next bytes, and calls note for each frame that ends in them.
func (f *frames) read(data []byte, note func(http2.FrameHeader)) {
	for {
		part := min(f.skip, len(data))
		if f.skip, data = f.skip-part, data[part:]; f.skip > 0 {
			return
		}
		if f.last != nil {
			note(*f.last)
			f.last = nil
		}
		part = min(frameHeaderBytes-len(f.header), len(data))
		if f.header, data = append(f.header, data[:part]...), data[part:]; len(f.header) < frameHeaderBytes {
			return
		}
		f.last = &http2.FrameHeader{
			Type:     http2.FrameType(f.header[3]),
			Flags:    http2.Flags(f.header[4]),
			StreamID: binary.BigEndian.Uint32(f.header[5:]),
		}
		f.skip, f.header = int(binary.BigEndian.Uint32(f.header)>>8), f.header[:0]
	}
}

// updateStreams applies change to c.streams, and marks the socket as busy while net/http has frames to process.
func (c *connection) updateStreams(change func(*streams)) {
	c.server.mutex.Lock()
	defer c.server.mutex.Unlock()
	change(c.streams)
	c.socket.Pin(len(c.streams.open) > c.streams.waiting || c.streams.unacknowledged > 0)
}

// countCalls tracks the HTTP/2 requests in data, which was just read from the worker. If the read failed, it blocks
// until net/http has started a handler for each request, or the server is closed.
func (c *connection) countCalls(data []byte, err error) {
	c.updateStreams(func(s *streams) { s.arrived.read(data, s.noteArrived) })
	c.server.mutex.Lock()
	defer c.server.mutex.Unlock()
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
