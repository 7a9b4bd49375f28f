// Package fakes simulates the services that a system's programs call: over HTTP, gRPC or SMTP, within lostreply's own
// process. A fake is a Service. system.yaml says what it answers, and a scenario's Script can change that for single
// calls.
//
// A call takes this path, and a scenario can hold it at either gate:
//
//	read -> gate (request) -> journal -> acceptance -> gate (reply) -> reply
//
// The journal has the calls that arrived at the service. So a call that a fault stops at its request is not in it, even
// if the step `fail` answers it. The journal has each outcome before the worker can see that outcome.
//
// All workers share a service's journal, counts and idempotency keys. Each incarnation of a worker has its own Server,
// so that the journal can say who made a call.
//
// If the worker hangs up, its held request still counts: it is accepted when the breakpoint ends, and the reply goes
// nowhere. The request is dropped only if a fault stops it, or if the worker is killed.
//
// Calls to other programs of the system pass the same two gates. These programs send their own replies, and no journal
// has their calls.
package fakes
