package proxy

import "cmp"

// peer reads a connection to another program of the system. Its events have that program's name.
type peer struct {
	Protocol
	program string
}

// ProtocolOf chooses the protocol for a connection to another program of the system, by what the first read from either
// side has returned.
func ProtocolOf(program string, first []byte, label func(text string) string) Protocol {
	if mysqlBegins.Match(first) {
		return peer{newMySQL(label), program}
	}
	return peer{&general{label: label}, program}
}

// Server returns the program's name.
func (p peer) Server() string { return p.program }

// Request reads a request, and marks it as one to another program.
func (p peer) Request(sent []byte) (Request, int, error) {
	asked, size, err := p.Protocol.Request(sent)
	asked.Peer, asked.Label = true, cmp.Or(asked.Label, p.program)
	return asked, size, err
}
