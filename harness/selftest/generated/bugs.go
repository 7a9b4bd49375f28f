package generated

// bug is one change that breaks a correct program. The code in package shop enables it with bug("NAME").
//
// Append new bugs to the end of their list, so that other seeds keep their bugs.
type bug struct {
	name string
	// designs and ways restrict where the bug applies; empty means everywhere. needs names a required habit, if any.
	designs, ways []string
	needs         string
	// providers restricts the bug to programs with one of these values of Program.Provider.
	providers []Provider
}

func list(names ...string) []string { return names }

// sharedBugs lists the bugs in code shared by several designs.
var sharedBugs = []bug{
	{name: "no-key", designs: charging},
	{name: "random-key", designs: charging},
	{name: "constant-key", designs: charging},
	{name: "second-provider", designs: charging},
	{name: "decline-is-paid", designs: charging},

	{name: "ledger-apart", needs: "ledger"},
	{name: "revenue-read-first", needs: "revenue"},
	{name: "receipt-in-memory", needs: "receipt"},
	{name: "batch-saved-at-end", needs: "copies"},
	// The email is recorded as sent although sending failed.
	{name: "receipt-error-ignored", needs: "receipt"},

	// The program gives up on a timeout, whether or not the call took effect.
	{name: "silence-is-decline", designs: charging},
	{name: "busy-is-final", designs: charging},
	{name: "no-timeout", designs: list("worker", "outbox")},
	// The program only logs the error, so the order's status does not reflect the payment.
	{name: "error-is-paid", designs: charging},
	{name: "key-of-the-minute", designs: charging},

	{name: "revenue-apart", needs: "revenue"},

	// The run without a fault has this bug too.
	{name: "ledger-is-net", needs: "ledger"},
}
