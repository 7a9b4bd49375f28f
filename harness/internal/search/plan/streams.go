package plan

import (
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/runner/step"
)

// This file defines the actions and predicates of the faults inside a streamed reply.

var (
	// eventsArrive lets the program handle the first half of a stream. A client library may discard the events that it has
	// buffered when the connection breaks.
	eventsArrive = action{write: func(s *script, _ Point) { s.waitBriefly() }}
	endsCleanly  = action{write: func(s *script, p Point) { s.add("sever", &step.Sever{Cut: cutOf(p), Cleanly: true}) }}
	clientLeaves = action{write: leaveInStream}
)

// isStreamed reports whether p is a call whose reply a breakpoint can hold in its middle.
func (p Point) isStreamed() bool { return p.Call != nil && p.Call.Stream != "" && p.Call.Name != "" }

// hasLastEvent selects the streams from which a program can tell that they have ended too early. A list with one item in each
// line has no last event, so no program could.
func hasLastEvent(_ *Plan, p Point) bool {
	return p.Call.Stream == history.EventStream || p.Generates()
}

// minStreaming exceeds the virtual time that queries and a call take, during which the programs are never idle.
const minStreaming = 2 * time.Millisecond

// streamsItsReply selects a request whose response pauses after its first part. A client can leave any other one only while
// its server is held at a call or a write.
func streamsItsReply(pl *Plan, p Point) bool {
	if p.Received == nil || p.Received.Lasted < minStreaming || p.Sent.IsEvent {
		return false
	}
	return p.WorkerID != history.TestClient || pl.sendOf(p.ClientRequest) >= 0
}

// leaveInStream sends the request at p, and closes its connection after the first part of the response.
func leaveInStream(s *script, p Point) {
	if p.WorkerID == history.TestClient { // the last step would wait for the whole response
		s.steps = nil
		s.openUpTo(p.before - 1)
		s.begin(p.before-1, p)
	}
	s.release(p)
	s.add("resend", &step.Resend{Worker: clientOf(p), Disconnect: true, InStream: true})
	s.waitBriefly()
}
