package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"lostreply/harness/clock"
	"lostreply/harness/history"
)

// batchDelay is how long a worker that serves calls must send nothing to be at rest. Some libraries collect results for
// a while before they save them, and lostreply can't see that. The job library River does so for 250 ms.
const batchDelay = 500 * time.Millisecond

// pollDelay replaces batchDelay for a worker that had an empty poll: it may poll every few seconds.
const pollDelay = 5 * time.Second

// awaitServerAtRest waits until a worker that serves calls is at rest: it has no unfinished work, all its threads
// sleep, and it then sends nothing for a while. The delay is needed because a server may reply first and work
// afterwards. This rule never applies to a worker that polls on its own.
func (fx *Fixture) awaitServerAtRest(ctx context.Context, worker *Worker) error {
	return clock.Until(ctx, func(ctx context.Context) (bool, error) {
		if !fx.canBeCalled(worker) || worker.pollsByItself() {
			return false, nil
		}
		before := worker.traffic()
		const ignoreQueries = false
		if fx.unfinishedWork(worker, ignoreQueries) != "" {
			return false, nil
		}
		if err := fx.catchUp(ctx, worker); err != nil || fx.unfinishedWork(worker, ignoreQueries) != "" {
			return false, err
		}
		delay := batchDelay
		if worker.hadEmptyPoll() {
			delay = pollDelay
		}
		waiting, cancel := clock.WithDeadline(ctx, delay)
		defer cancel()
		hasSent := func(context.Context) (bool, error) { return worker.traffic() != before, nil }
		active := clock.Until(waiting, hasSent) == nil
		return !active && ctx.Err() == nil && fx.canBeCalled(worker), nil // a connection that was cut is gone by now
	})
}

// catchUp waits until all threads of a worker sleep, and what it has sent has arrived. On a busy machine, a worker that
// is in the middle of its work may wait a long time for a CPU.
func (fx *Fixture) catchUp(ctx context.Context, worker *Worker) error {
	return errors.Join(worker.awaitSleep(ctx), fx.awaitSidecars(ctx), worker.network.CatchUp(), fx.Stores.catchUp(ctx))
}

// traffic counts a worker's traffic so far: its events, and bytes outside of events. Traffic between others does not
// count.
func (w *Worker) traffic() uint64 {
	var total uint64
	for _, e := range w.fixture.History().Events() {
		if w.owns(e) || w.isCalledBy(e) {
			total++
		}
	}
	return total + w.activity().Bytes
}

// wasCalled reports whether steps or other workers have called a worker.
func (fx *Fixture) wasCalled(worker *Worker) bool {
	return fx.scenario.Serves(worker.id()) || slices.ContainsFunc(fx.History().Events(), worker.isCalledBy)
}

// canBeCalled reports whether something can still give a worker work: a request, a store, or a session that listens.
func (fx *Fixture) canBeCalled(worker *Worker) bool {
	return worker.activity().AwaitsWork || fx.wasCalled(worker) ||
		worker.isPrivate() && len(worker.Ports()) > 0 || worker.isListening()
}

// isListening reports whether the worker has run LISTEN in a session that is still open, and has had another reply
// since. Right after LISTEN, it does not wait yet: it usually polls once, for jobs that came earlier.
func (w *Worker) isListening() bool {
	sessions, listening := w.activity().Sessions, false
	for _, e := range w.History().Replies() {
		switch {
		case !isListen(e):
			if listening {
				return true
			}
		case slices.Contains(sessions, e.Session):
			listening = true
		}
	}
	return false
}

// unfinishedWork describes a worker's unfinished work: a call, or a transaction. It is empty if there is nothing. With
// ignoreQueries, a query that has no reply yet is not work: a polling worker nearly always waits for one.
func (fx *Fixture) unfinishedWork(worker *Worker, ignoreQueries bool) string {
	h := fx.History()
	for _, op := range h.Operations {
		if op.Worker == worker.Name && op.Call != nil && op.Call.Outcome == history.Pending {
			return fmt.Sprintf("a call in flight (%s)", op.Label())
		}
	}
	for _, name := range slices.Sorted(maps.Keys(fx.sentRequests)) {
		if sent := fx.sentRequests[name]; sent.Worker == worker && !isClosed(sent.replied) {
			return "not replied to " + sent.label
		}
	}
	activity := worker.activity()
	if activity.Unfinished != "" && !ignoreQueries {
		return activity.Unfinished
	}
	replied, sent := map[uint32]*history.Operation{}, map[uint32]*history.Operation{} // the last of each session
	for _, op := range h.Of(worker.id()).Operations {
		if sent[op.Session] = op; op.Replied() {
			replied[op.Session] = op
		}
	}
	for _, session := range activity.Sessions {
		last := cmp.Or(replied[session], &history.Operation{})
		if last.Reply.InTransaction && !last.Reply.Idle {
			return fmt.Sprintf("a transaction open since event %d (%s)", last.Reply.Sequence, last.Label())
		}
		if op := sent[session]; !ignoreQueries && op != nil && op.Request.Sequence > last.Reply.Sequence {
			return fmt.Sprintf("no reply yet to event %d (%s)", op.Request.Sequence, op.Label())
		}
	}
	return ""
}
