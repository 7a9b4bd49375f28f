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
func (w watched) awaitServerAtRest(ctx context.Context) error {
	return clock.Until(ctx, func(ctx context.Context) (bool, error) {
		if !w.canBeCalled() || w.pollsByItself() {
			return false, nil
		}
		before := w.traffic()
		const ignoreQueries = false
		if w.unfinishedWork(ignoreQueries) != "" {
			return false, nil
		}
		if err := w.catchUp(ctx); err != nil || w.unfinishedWork(ignoreQueries) != "" {
			return false, err
		}
		delay := batchDelay
		if w.hadEmptyPoll() {
			delay = pollDelay
		}
		waiting, cancel := clock.WithDeadline(ctx, delay)
		defer cancel()
		hasSent := func(context.Context) (bool, error) { return w.traffic() != before, nil }
		active := clock.Until(waiting, hasSent) == nil
		return !active && ctx.Err() == nil && w.canBeCalled(), nil // a connection that was cut is gone by now
	})
}

// catchUp waits until all threads of a worker sleep, and what it has sent has arrived. On a busy machine, a worker that
// is in the middle of its work may wait a long time for a CPU.
func (w watched) catchUp(ctx context.Context) error {
	failures := []error{w.awaitSleep(ctx)}
	for _, sidecar := range w.fixture.sidecars { // a running one may still reply to the worker
		failures = append(failures, sidecar.awaitSleep(ctx))
	}
	return errors.Join(errors.Join(failures...), w.network.CatchUp(), w.fixture.Stores.catchUp(ctx))
}

// traffic counts a worker's traffic so far: its events, and bytes outside of events. Traffic between others does not
// count.
func (w watched) traffic() uint64 {
	var total uint64
	for _, e := range w.fixture.History().Events() {
		if w.owns(e) || w.isCalledBy(e) {
			total++
		}
	}
	return total + w.activity().Bytes
}

// wasCalled reports whether steps or other workers have called a worker.
func (w watched) wasCalled() bool {
	return w.fixture.scenario.Serves(w.id()) || slices.ContainsFunc(w.fixture.History().Events(), w.isCalledBy)
}

// canBeCalled reports whether something can still give a worker work: a request, a store, or a session that listens.
func (w watched) canBeCalled() bool {
	return w.activity().AwaitsWork || w.wasCalled() ||
		w.isPrivate() && len(w.Ports()) > 0 || w.isListening()
}

// isListening reports whether the worker has run LISTEN in a session that is still open, and has had another reply
// since. Right after LISTEN, it does not wait yet: it usually polls once, for jobs that came earlier.
func (w watched) isListening() bool {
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
func (w watched) unfinishedWork(ignoreQueries bool) string {
	h := w.fixture.History()
	for _, op := range h.Operations {
		if op.Worker == w.Name && op.Call != nil && op.Call.Outcome == history.Pending {
			return fmt.Sprintf("a call in flight (%s)", op.Label())
		}
	}
	for _, name := range slices.Sorted(maps.Keys(w.fixture.sentRequests)) {
		if sent := w.fixture.sentRequests[name]; sent.Worker == w.Worker && !isClosed(sent.replied) {
			return "not replied to " + sent.label
		}
	}
	activity := w.activity()
	if activity.Unfinished != "" && !ignoreQueries {
		return activity.Unfinished
	}
	replied, sent := map[uint32]*history.Operation{}, map[uint32]*history.Operation{} // the last of each session
	for _, op := range h.Of(w.id()).Operations {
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
