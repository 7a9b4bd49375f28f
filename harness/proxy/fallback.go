package proxy

import (
	"bytes"
	"errors"
	"regexp"
	"strings"

	"lostreply/harness/history"
)

// fallback reads any unknown protocol. Everything that the worker sends until the server replies is one request. Data
// that the server sends before a request, such as a greeting, is not a reply.
type fallback struct {
	commandOf   func(text string) history.Command // finds the verb and the object in a request's text
	awaitsReply bool
}

// Server returns "": the server is unknown.
func (f *fallback) Server() string { return "" }

// Request returns an event for the first bytes of a request. All further bytes belong to that request, until the server
// replies.
func (f *fallback) Request(data []byte) (Request, int, error) {
	switch {
	case len(data) == 0:
		return Request{}, 0, nil
	case bytes.HasPrefix(data, []byte{0x16, 3}): // a TLS handshake: RFC 8446, section 5.1
		return Request{}, 0, errors.New("it is encrypted")
	case bytes.HasPrefix(data, []byte("PRI * HTTP/2")): // RFC 9113, section 3.4
		return Request{}, 0, errors.New("HTTP/2 multiplexes requests")
	case f.awaitsReply:
		return Request{NoEvent: true}, len(data), nil
	}
	f.awaitsReply = true
	text := firstText(data)
	return Request{Command: f.commandOf(text), Detail: detailOf(text), Replies: 1}, len(data), nil
}

// Reply treats the server's first bytes after a request as the whole reply.
func (f *fallback) Reply(data []byte, req *Request) (Reply, int, error) {
	if req != nil && len(data) > 0 {
		f.awaitsReply = false
	}
	return Reply{}, len(data), nil
}

// Failure returns nothing: the protocol's error format is unknown.
func (*fallback) Failure(string, *Request) (errorReply, substitute []byte) { return nil, nil }

// wordPattern matches a word in binary data. Numbers and keys hardly ever look like one.
var wordPattern = regexp.MustCompile(`[a-z]{4}|[A-Z]{4}|[A-Z][a-z]{3}|([a-z]{3}|[A-Z]{3})\s`)

// firstText returns the first run of printable characters that contains a word.
func firstText(data []byte) string {
	found := wordPattern.FindIndex(data)
	if found == nil {
		return ""
	}
	unreadable := func(r rune) bool { return (r < ' ' || r > '~') && !strings.ContainsRune("\t\r\n", r) }
	text := data[bytes.LastIndexFunc(data[:found[0]], unreadable)+1:]
	if end := bytes.IndexFunc(text, unreadable); end >= 0 {
		text = text[:end]
	}
	return string(text)
}

// detailOf returns the beginning of a text, on one line.
func detailOf(text string) string {
	text = strings.Join(strings.Fields(text), " ")
	return text[:min(len(text), MaxDetail)]
}
