// Package wire is the proxy between a worker and PostgreSQL. It splits their traffic into round trips. The gate can
// hold each one twice: before the server has seen it, and after the server has finished, while the worker still waits.
// Until the gate has decided, the proxy withholds the messages. Read the files in this order:
//
//	listener.go, connection.go, login.go   the proxy of one worker, and how each of its connections begins
//	messages.go                            bytes -> messages
//	round_trips.go, round_trip_replies.go  messages -> round trips, without any socket; group.go has their types
//	forward.go                             reads both sides, and asks the gate about each round trip
//	faults.go                              what each fault does
//	statement.go, named_events.go          which named events a statement is; package sqltext reads its text
//	transaction.go                         whether a COMMIT has anything to commit
//
// For the messages, see the chapter "Frontend/Backend Protocol" of PostgreSQL's documentation, version 3.
package wire
