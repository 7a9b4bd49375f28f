// Package relay forwards events to a sink and accounts for each one:
//
//	producer -> relay -> bounded queue (in bytes) -> sink
//
// Intake.Push admits an event in four steps: it checks the tenant's limit of unacked items (the gate), compares the
// queue's capacity with the contract, validates the event, and writes it. Each event is queued, counted as a duplicate,
// or refused for the first reason that applies.
//
// Courier.RunOnce claims an item, POSTs it to the sink, and records the ACKs in the reply. Only an ACK proves that the
// sink has an item; without one, the item is redelivered. A reply may acknowledge its own item, earlier items or none,
// in any order and more than once.
//
// A Report holds the relay's own figures. cmd/probe recomputes them independently from the contract, the queue's
// records and the sink's log.
package relay
