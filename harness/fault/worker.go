package fault

import "fmt"

// WorkerID identifies one incarnation of a worker: the worker from one start to its end.
type WorkerID struct {
	Worker string
	// Incarnation counts the worker's starts, from 1.
	Incarnation int
}

// String writes the id as it appears in output: "a.2".
func (id WorkerID) String() string { return fmt.Sprintf("%s.%d", id.Worker, id.Incarnation) }

// WorkerID identifies the event's worker.
func (e Event) WorkerID() WorkerID { return WorkerID{e.Worker, e.Incarnation} }

// WorkerID identifies the address's worker.
func (a Address) WorkerID() WorkerID { return WorkerID{a.Worker, a.Incarnation} }
