// Package story tells what happened in a run: what each worker did, where a reply was lost, and what was done twice. It
// runs nothing, and draws nothing.
package story

import (
	"time"

	"lostreply/harness/fault"
)

// Run is the input of a story.
type Run struct {
	History []fault.Event
	// Steps are the scenario's steps, without its checks, in their order.
	Steps []Step
	// Calls to the same service are in the order in which they arrived.
	Calls []Call
	Ends  []End
}

// Step is something that the scenario did.
type Step struct {
	// Kind is its key in the scenario, such as "kill".
	Kind string `json:"kind"`
	// Worker is the worker that it acted on; empty for none.
	Worker string `json:"worker,omitempty"`
	// After is how many events the history had when the step began.
	After int `json:"after"`
	// Event is the sequence number of the held event that the step acted on; 0 for none.
	Event int `json:"event,omitempty"`
	// By is how far a clock was moved.
	By time.Duration `json:"by_ns,omitempty"`
	// Text is a statement that it ran, a request that it sent, or what it did to a database.
	Text string `json:"text,omitempty"`
}

// Call is a call that arrived at a service, as the service recorded it.
type Call struct {
	// Name is the name of its event, such as "stripe.pay"; empty if system.yaml does not list the call.
	Name   string `json:"name,omitempty"`
	Worker string `json:"worker"`
	// Incarnation counts the worker's starts, from 1.
	Incarnation int `json:"incarnation"`
	// Service is the service's usual name, such as Stripe, or its host.
	Service string `json:"service"`
	// Does and Done are words for the call and its outcome: "charges", "charged". Both are empty if system.yaml has
	// none.
	Does string `json:"does,omitempty"`
	Done string `json:"done,omitempty"`
	// Key is its idempotency key.
	Key string `json:"key,omitempty"`
	// Accepted means that the service carried out the call. Replayed means that the service had done it before, and did
	// nothing new.
	Accepted bool `json:"accepted,omitempty"`
	Replayed bool `json:"replayed,omitempty"`
	// Refused is the status with which the service refused it, such as 503; empty if it did not.
	Refused string `json:"refused,omitempty"`
	// ReplyLost means that the worker never got the reply, because the scenario told the fake service to send none.
	ReplyLost bool `json:"reply_lost,omitempty"`
	// Request is the call's ref and the body of its request. Reply is the body of the reply.
	Request string `json:"request,omitempty"`
	Reply   string `json:"reply,omitempty"`
}

// End says how a worker ended. A worker that was killed by SIGKILL has no End.
type End struct {
	Worker      string
	Incarnation int
	// How is the status or signal, such as "exit 7", or Success.
	How string
	// Why is the line of the worker's output that gives the reason; empty if there is none.
	Why string
}

// Success is End.How of a worker that ended without an error.
const Success = "exit 0"
