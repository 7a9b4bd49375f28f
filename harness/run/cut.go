package run

import (
	"context"
	"fmt"

	"lostreply/harness/clock"
	"lostreply/harness/fault"
	"lostreply/harness/history"
)

// Cut applies a fault to a connection that is not in use. It waits until the named worker has had the given event. Then
// it waits until nothing is in flight on the connection of the last such event, and calls apply with that connection.
// The argument action is the fault's name, for error messages.
func (fx *Fixture) Cut(ctx context.Context, name, event, action string, apply func(fault.Connection)) error {
	worker, err := fx.Worker(name)
	if err != nil {
		return err
	}
	var last history.Event
	err = clock.Until(ctx, func(context.Context) (bool, error) {
		matching := worker.History().Where(func(op *history.Operation) bool { return op.Has(event) }).Events()
		if len(matching) == 0 {
			return false, errIfEnded(worker, "before its "+event)
		}
		last = matching[len(matching)-1]
		connection, unused := worker.connection(last, event)
		if connection == nil {
			return false, fmt.Errorf("the connection of its last %s is already closed", event)
		}
		if unused {
			apply(connection)
			return true, nil
		}
		return false, errIfEnded(worker, "with data in flight on the connection of its "+event)
	})
	if err != nil {
		wanted := fault.Address{WorkerID: worker.id(), Event: event, Nth: 1, Phase: history.Reply}
		return Inconclusive{
			Reason:      fmt.Sprintf("%s was not applied to worker %s: %v", action, name, err),
			Hints:       append(describeActualEvents(fx.History(), fx.system, wanted), worker.LastLines()...),
			WorkerEnded: worker.HasEnded(),
		}
	}
	worker.noteFault(last)
	return nil
}

// errIfEnded returns an error if the worker has ended. The argument when ends the message, as in "before its commit".
func errIfEnded(worker *Worker, when string) error {
	if !worker.HasEnded() {
		return nil
	}
	return fmt.Errorf("it ended by itself (%s) %s", worker.Ending(), when)
}

// connection returns the connection that carried an event, or nil if that connection is closed. A fake finds it by the
// event's name, and a proxy by e.Session. The result unused is true if nothing is in flight on the connection.
func (w *Worker) connection(e history.Event, name string) (conn fault.Connection, unused bool) {
	for _, server := range w.services {
		if conn, unused = server.Connection(name); conn != nil {
			return conn, unused
		}
	}
	for _, listener := range w.listeners {
		if conn, unused = listener.Connection(e.Session); conn != nil {
			return conn, unused
		}
	}
	return w.proxy.Connection(e.Session)
}
