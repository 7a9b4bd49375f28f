package store

import "fmt"

// MaxConnections is how many connections the programs of a run can have to a database server.
const MaxConnections = 500

// ServerConnections is the server's own setting, which leaves room for lostreply's connections.
const ServerConnections = MaxConnections + 20

// LimitError is the reason for Client.Abort when the programs exceed a limit that production may not have. Whatever fails
// in that run says nothing about them.
type LimitError struct{ Excess string }

func (e LimitError) Error() string {
	return e.Excess + ", which is lostreply's limit: see docs/reference/LIMITS.md#sizes"
}

// TooManyConnections returns the error for a server that has refused a connection because of ServerConnections.
func TooManyConnections(server string) LimitError {
	return LimitError{fmt.Sprintf("the programs open more than %d connections to %s", MaxConnections, server)}
}
