package fault

import "slices"

// Access is what a request may do to the other side's data. A protocol guesses it from the SQL, the command or the HTTP
// method. `try` injects its faults where data may change.
type Access uint8

// The kinds of access, from the most to the least risky.
const (
	Unknown Access = iota // may do anything: COMMIT, ALTER TABLE, SELECT add_job()
	Changes               // changes or locks rows, such as UPDATE; or an HTTP POST
	Reads                 // only reads: an HTTP GET, or a SELECT whose functions are known to be harmless
	Begins                // only begins a transaction
)

// JoinAccess returns the access of a request with several statements: that of the riskiest one.
func JoinAccess(statements ...Access) Access {
	if len(statements) == 0 {
		return Unknown
	}
	return slices.Min(statements)
}
