package fakes

import (
	"cmp"
	"mime"
	"net/http"
	"regexp"
	"slices"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

// This file sends the streamed replies of a fake. A breakpoint at the phase `stream` holds one after half of its events.

const eventStream = "text/event-stream"

// lineStreams are the media types with one JSON value in each line.
var lineStreams = []string{
	"application/x-ndjson", "application/ndjson", "application/jsonl", "application/x-jsonlines", "application/stream+json",
}

var (
	// endOfEvent matches the empty line after a server-sent event: https://html.spec.whatwg.org/#parsing-an-event-stream.
	endOfEvent = regexp.MustCompile(`(\r?\n){2,}`)
	endOfLine  = regexp.MustCompile(`(\r?\n)+`)
)

func mediaTypeOf(contentType string) string {
	mediaType, _, _ := mime.ParseMediaType(contentType) // it is empty if the header is invalid
	return mediaType
}

// format returns the format of a stream, or "" for any other reply.
func (r reply) format() history.Stream {
	mediaType := mediaTypeOf(r.headers["Content-Type"])
	if mediaType == eventStream {
		return history.EventStream
	}
	if slices.Contains(lineStreams, mediaType) {
		return history.LineStream
	}
	return ""
}

// middle returns the length of the first half of a stream's events. It returns 0 unless r is a successful stream of at least
// two events that is meant to be sent whole.
func (r reply) middle() int {
	if !scenario.IsSuccess(r.status) || cmp.Or(r.truncate, r.stall) != nil {
		return 0
	}
	var separators [][]int
	switch r.format() {
	case history.EventStream:
		separators = endOfEvent.FindAllIndex(r.body, -1)
	case history.LineStream:
		separators = endOfLine.FindAllIndex(r.body, -1)
	}
	separators = slices.DeleteFunc(separators, func(each []int) bool { return each[0] == 0 || each[1] == len(r.body) })
	if len(separators) == 0 {
		return 0
	}
	events := len(separators) + 1
	return separators[events/2-1][1]
}

// sendEvents sends a stream's body up to the offset end, from where the last call has left off. Like a real service, it sends no
// Content-Length, so a client can't tell from the headers where the stream should end.
func (g *gatedCall) sendEvents(end int) {
	if g.streamed == 0 {
		g.setHeaders(*g.stream)
		g.writer.WriteHeader(g.stream.status)
	}
	_, _ = g.writer.Write(g.stream.body[g.streamed:end]) // it fails if the caller has left, whose request counts all the same
	_ = http.NewResponseController(g.writer).Flush()
	g.streamed = end
}

// EndStream ends a stream that is held in its middle in good order, without its remaining events. It severs any other
// event.
func EndStream(held fault.Target) {
	g, isCall := held.(*gatedCall)
	if !isCall || g.streamed == 0 {
		held.Sever()
		return
	}
	g.noteOutcome(history.Truncated, g.stream.status)
	g.action = keepOpen // so net/http sends the last, empty chunk
	g.decision.ReportApplied()
}
