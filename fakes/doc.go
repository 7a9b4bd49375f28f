// Package fakes stands in for the services that workers call over HTTP, gRPC or SMTP. It runs in lostreply's own
// process. A fake is a Service. system.yaml says how it replies, and a scenario's Script can change that for single
// calls. Read service.go first, and then service_call.go, which takes a call along this path:
//
//	read -> gate (request) -> journal -> acceptance -> gate (reply) -> reply
//
// A service keeps no record of its own. Its journal is a view of the run's history: the operations that have a
// history.Call. If a fault stops a call at its request, the call is not in the journal, even if the step `fail` replies
// to it. An outcome is recorded before the worker can see it.
//
// All workers share a service's journal, counts and idempotency keys. Each incarnation of a worker has its own Server,
// so that the journal can say who made a call.
//
// If the worker hangs up, its held request still counts: it is accepted when the breakpoint ends, and the reply goes
// nowhere. The request is dropped only if a fault stops it, or if the worker is killed.
//
// Peer calls over HTTP use the same Server, and also pass the gate twice: see peer_call.go. The other program sends the
// reply, and no journal has these calls.
package fakes
