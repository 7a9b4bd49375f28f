package story

import "lostreply/harness/fault"

// Line is one thing that happened.
type Line struct {
	// Worker is the worker that did it, or that a fault was applied to; empty for none, as when a clock was moved.
	Worker string
	// Incarnation counts the worker's starts, from 1.
	Incarnation int
	// To is the other side: a service, Database, or a server such as Redis. It is empty for none. On the line of a fault,
	// it is the side whose reply was lost.
	To string
	// What is the text without the outcome: "charges 49.00 EUR".
	What string
	// Key is the call's idempotency key, or the end of a long one.
	Key string
	// Done is the outcome, such as "charged". It is empty if the request was refused, or if nobody knows the outcome.
	Done string
	// Again marks a duplicate, such as a second charge for the same order.
	Again bool
	// Refused is the status with which a service refused a call: "503".
	Refused string
	// RequestLost marks a request that never arrived.
	RequestLost bool
	// Fault marks the line of a fault.
	Fault bool
	// TimePasses marks that a clock was moved.
	TimePasses bool
	// Main marks a line that the function Text must keep when it shortens a story, such as a call that was made twice.
	Main bool
	// Step is the scenario's step that did it, such as "kill"; empty if a worker did it.
	Step string
	// Events are the sequence numbers of the events that the line stands for.
	Events []int
}

// Shape says how a line is drawn.
type Shape int

// The shapes of lines.
const (
	Request     Shape = iota // an arrow from a worker to the other side
	LostRequest              // that arrow, cut short; the next line is a WorkerNote that names the fault
	LostReply                // an arrow back to the worker, cut short; its text names the fault
	WorkerNote               // a text about one worker, such as "killed"
	GeneralNote              // a text about no worker, such as a crash of the database
	TimeNote                 // a text that says how far the clock was moved
)

// Shape returns the line's shape.
func (l Line) Shape() Shape {
	switch {
	case l.TimePasses:
		return TimeNote
	case l.Worker == "":
		return GeneralNote
	case l.To == "":
		return WorkerNote
	case l.Fault:
		return LostReply
	case l.RequestLost:
		return LostRequest
	}
	return Request
}

// Database is the value of Line.To for PostgreSQL.
const Database = "PostgreSQL"

// Mark comes before a fault, and before the status of a refused call.
const Mark = "✗ "

// Restarted is what a story calls a worker from its second start on.
const Restarted = "restarted"

// WorkerID identifies the line's worker.
func (l Line) WorkerID() fault.WorkerID {
	return fault.WorkerID{Worker: l.Worker, Incarnation: l.Incarnation}
}

// Who is the name that a reader sees: the worker, or Restarted.
func (l Line) Who() string {
	if l.Incarnation > 1 {
		return Restarted
	}
	return l.Worker
}

// Request is the text for an arrow in a picture: "charges 49.00 EUR, key …2fde". The arrow shows the service.
func (l Line) Request() string {
	if l.Key == "" {
		return l.What
	}
	return l.What + ", key " + l.Key
}

// Outcome is the outcome for an arrow in a picture: "✓ charged", "✗ 503", "✓" for saved changes, or nothing.
func (l Line) Outcome() string {
	switch {
	case l.Refused != "":
		return Mark + l.Refused
	case l.saved():
		return "✓"
	case l.Done != "":
		return "✓ " + l.Done
	}
	return ""
}

// saved reports whether the line is about a transaction in PostgreSQL that was committed.
func (l Line) saved() bool { return l.To == Database && l.Done != "" }
