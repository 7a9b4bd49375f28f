package proxy

import (
	"bytes"
	"errors"
	"regexp"
	"strings"
)

// general reads a protocol that has no file of its own. It takes everything that the worker sends until the server
// answers as one request. What the server sends before a request, such as a greeting, is not a reply.
type general struct {
	label   func(text string) string // finds a label for a request's text
	waiting bool                     // for a reply
}

// Server returns "": it could be any.
func (g *general) Server() string { return "" }

// Request is an event only for the first bytes after a reply. The others belong to the same request.
func (g *general) Request(sent []byte) (Request, int, error) {
	switch {
	case len(sent) == 0:
		return Request{}, 0, nil
	case bytes.HasPrefix(sent, []byte{0x16, 3}): // a TLS handshake: RFC 8446, section 5.1
		return Request{}, 0, errors.New("it is encrypted")
	case bytes.HasPrefix(sent, []byte("PRI * HTTP/2")): // RFC 9113, section 3.4
		return Request{}, 0, errors.New("HTTP/2 multiplexes requests")
	case g.waiting:
		return Request{NoEvent: true}, len(sent), nil
	}
	g.waiting = true
	text := firstText(sent)
	return Request{Label: g.label(text), Detail: detailOf(text), Replies: 1}, len(sent), nil
}

// Reply is whatever the server sends first. If more follows, that is not a reply.
func (g *general) Reply(said []byte, to *Request) (Reply, int, error) {
	if to != nil && len(said) > 0 {
		g.waiting = false
	}
	return Reply{}, len(said), nil
}

// Failure returns nothing: the protocol's error format is unknown.
func (*general) Failure(string, *Request) (told, instead []byte) { return nil, nil }

// word finds a word among bytes. Numbers and keys hardly ever look like one.
var word = regexp.MustCompile(`[a-z]{4}|[A-Z]{4}|[A-Z][a-z]{3}|([a-z]{3}|[A-Z]{3})\s`)

// firstText is the first readable text with a word in it.
func firstText(sent []byte) string {
	found := word.FindIndex(sent)
	if found == nil {
		return ""
	}
	unreadable := func(r rune) bool { return (r < ' ' || r > '~') && !strings.ContainsRune("\t\r\n", r) }
	text := sent[bytes.LastIndexFunc(sent[:found[0]], unreadable)+1:]
	if end := bytes.IndexFunc(text, unreadable); end >= 0 {
		text = text[:end]
	}
	return string(text)
}

// detailOf is the beginning of a text, on one line.
func detailOf(text string) string {
	text = strings.Join(strings.Fields(text), " ")
	return text[:min(len(text), longestDetail)]
}
