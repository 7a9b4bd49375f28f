package proxy

import (
	"cmp"

	"lostreply/harness/history"
)

// peer reads the peer calls to a program that does not speak HTTP. Its events have that program's name.
type peer struct {
	Protocol
	program string
}

// ProtocolOf chooses the protocol for a connection to another program of the system, by the first bytes that either
// side has sent.
func ProtocolOf(program string, first []byte, commandOf func(text string) history.Command) Protocol {
	if mysqlGreeting.Match(first) {
		return peer{newMySQL(commandOf), program}
	}
	return peer{&fallback{commandOf: commandOf}, program}
}

// Server returns the program's name.
func (p peer) Server() string { return p.program }

// Request reads a request, and marks it as a peer call.
func (p peer) Request(data []byte) (Request, int, error) {
	req, size, err := p.Protocol.Request(data)
	req.Peer, req.Verb = true, cmp.Or(req.Verb, p.program)
	return req, size, err
}
