// Package postgres is the PostgreSQL proxy between a worker and its database. It splits their traffic into round trips:
// a round trip is one exchange, up to the server's ReadyForQuery. The gate can hold each round trip twice: before the
// server has seen it, and after the server has finished, while the worker still waits.
//
//	listener.go, connection.go, close.go   the proxy of one worker, and each of its connections
//	login.go                               how a connection begins, and the proxy's own login to the server
//	messages.go                            bytes -> messages, which are held back until a decision
//	round_trips.go, group.go, reply.go     messages -> round trips, without any socket
//	transaction.go                         whether a COMMIT has anything to commit
//	statement.go, names.go, params.go      which named events a statement is; package sqltext reads its text
//	pump.go                                reads both sides, and asks the gate about each round trip
//	held.go                                what a fault does to a held round trip, and to an idle connection
//	transcript.go                          the SQL and its result, formatted for the history
//
// The package knows nothing of scenarios. For the messages, see the chapter "Frontend/Backend Protocol" of
// PostgreSQL's documentation, version 3.
package postgres
