package run

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/clock"
	"lostreply/harness/history"
)

// A worker is at rest when it does nothing more until it gets work. It can't be asked, so lostreply watches it. Any of
// these shows that it is at rest:
//
//   - It has ended. After SIGTERM, nothing else counts.
//   - It has polled several times in a row and found no work (rest_polls.go).
//   - It waits for calls, and has sent nothing for a while (rest_server.go).
//   - It waits for a lock of another worker, whose event a step holds.

// watched is a worker that is watched to see whether it is at rest.
type watched struct{ *Worker }

// AwaitAllAtRest waits until the workers are at rest. The expectations are judged only then, because a worker may react
// to a lost reply a second later. It skips workers that use no database: lostreply can't see them poll.
func (fx *Fixture) AwaitAllAtRest(ctx context.Context) error {
	var workers []*Worker
	for _, worker := range fx.Workers() {
		if !worker.HasEnded() && fx.scenario.MustRest(worker.id()) && usesDatabases(worker) {
			workers = append(workers, worker)
		}
	}
	awaitRetries(ctx, fx.Workers())
	return fx.AwaitRest(ctx, workers)
}

// maxRounds is how many times AwaitRest waits for the same worker.
const maxRounds = 10

// AwaitRest waits until all these workers are at rest together. When one works, it may give the others more to do, so
// AwaitRest then waits for those again.
func (fx *Fixture) AwaitRest(ctx context.Context, workers []*Worker) error {
	roundStart, busy := fx.Recorded(), workers
	for range maxRounds {
		group, groupCtx := errgroup.WithContext(ctx)
		for _, worker := range busy {
			group.Go(func() error { return watched{worker}.awaitRest(groupCtx) })
		}
		if err := group.Wait(); err != nil {
			return err
		}
		roundEnd := fx.Recorded()
		work := workEvents(fx.History(), fx.Worker)
		work = slices.DeleteFunc(work, func(e history.Event) bool { return e.Sequence <= roundStart })
		busy = slices.DeleteFunc(slices.Clone(workers), func(worker *Worker) bool {
			return !slices.ContainsFunc(work, func(e history.Event) bool { return !worker.owns(e) })
		})
		if len(busy) == 0 {
			return nil
		}
		roundStart = roundEnd
	}
	return Inconclusive{Reason: "the workers did not come to rest: whenever one did, another was busy again. " +
		"If that is only a heartbeat, add its statement to the database's `ignore`; or set `ends: now`"}
}

// retryTime is how long a worker gets to try again after a fault. SDKs and job libraries wait half a second before the
// first retry, then one and two seconds. Meanwhile they look as if they were at rest.
const retryTime = 3 * time.Second

// awaitRetries waits until no worker may still retry, but no longer than retryTime.
func awaitRetries(ctx context.Context, workers []*Worker) {
	ctx, cancel := clock.WithDeadline(ctx, retryTime)
	defer cancel()
	_ = clock.Until(ctx, func(context.Context) (bool, error) {
		return !slices.ContainsFunc(workers, func(w *Worker) bool { return watched{w}.mayRetry() }), nil
	})
}

// mayRetry reports whether the worker may still retry something after a fault.
//
// Usually that is so until each request that a fault hit has been sent again, and has got a reply that is not idle. But
// mayRetry stays true if it is not known which requests a fault hit. It also stays true if the steps end by waiting for
// a fact, or if a fault hit a worker that need not come to rest. The wait in awaitRetries is then all the time that the
// worker gets.
func (w watched) mayRetry() bool {
	s := w.fixture.scenario
	switch {
	case w.HasEnded() || !s.KeepsRunning(w.id()):
		return false
	case s.EndsByFact() || s.AffectsAllWorkers() || len(w.faults) > 0 && !s.MustRest(w.id()):
		return true
	}
	return slices.ContainsFunc(w.faults, func(faulted appliedFault) bool {
		return !w.History().Any(func(op *history.Operation) bool {
			return op.Reply.Sequence > faulted.after && !op.Reply.Idle && op.Label() == faulted.label
		})
	})
}

// awaitRest waits until one worker is at rest. Its error is Inconclusive if the scenario's deadline passes. The
// deadline restarts whenever the worker gets closer to rest, so that slow pollers don't time out.
func (w watched) awaitRest(ctx context.Context) error {
	if w.terminated { // it may poll until its grace period is over
		select {
		case <-w.ended:
			return nil
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	ctx, stop := context.WithCancel(ctx)
	var watchers sync.WaitGroup
	defer watchers.Wait()
	defer stop()
	results := make(chan error, 2)
	for _, await := range []func(context.Context) error{w.awaitServerAtRest, w.awaitLock} {
		watchers.Go(func() { results <- await(ctx) })
	}
	progress, emptyPoll := w.watchPolls(ctx)

	deadline, cancel := clock.WithDeadline(ctx, w.fixture.scenario.StepTimeout())
	defer func() { cancel() }()
	resetDeadline := func() {
		cancel()
		deadline, cancel = clock.WithDeadline(ctx, w.fixture.scenario.StepTimeout())
	}
	var problem error // why awaitServerAtRest or awaitLock has given up
	lastWork := ""    // the unfinished work at the last empty poll
	for {
		select {
		case <-w.ended:
			return nil
		case problem = <-results:
			if problem == nil {
				return nil
			}
		case <-progress:
			resetDeadline()
		case <-emptyPoll:
			if w.wasCalled() && !w.pollsByItself() {
				continue // the calls may have caused these queries
			}
			const ignoreQueries = true
			work := w.unfinishedWork(ignoreQueries)
			if work == "" { // one thread of the worker may still compute while another one polls
				problem = w.catchUp(deadline)
				work = w.unfinishedWork(ignoreQueries)
			}
			if work == "" && problem == nil {
				return nil
			}
			if work != lastWork {
				lastWork = work
				resetDeadline()
			}
		case <-deadline.Done():
			return w.notAtRest(cmp.Or(problem, context.Cause(deadline)))
		}
	}
}

// notAtRest is the error for a worker that did not come to rest in time.
func (w watched) notAtRest(why error) error {
	work := w.unfinishedWork(!w.wasCalled())
	if work != "" {
		work = " It has " + work + "."
	}
	return Inconclusive{Hints: w.LastActivity(), Reason: fmt.Sprintf("worker %[1]s did not come to rest: "+
		"%[2]v.%[3]s The checks would miss its later work: end the steps with one that waits for it, such as "+
		"`wait: {worker: %[1]s, line: …}`, or set `ends: now`. If it only sends a heartbeat, "+
		"add that statement to the database's `ignore`", w.Name, why, work)}
}

// awaitLock waits until a worker waits, directly or through others, for a lock of a worker whose event is held. If no
// event is held, it waits until the context ends.
func (w watched) awaitLock(ctx context.Context) error {
	running, anyHeld := map[string]bool{}, false
	for _, each := range w.fixture.Workers() {
		if !each.HasEnded() {
			running[each.Name] = !each.isHeld()
			anyHeld = anyHeld || !running[each.Name]
		}
	}
	if !anyHeld {
		<-ctx.Done()
		return context.Cause(ctx)
	}
	const otherSession = ""
	return clock.Until(ctx, func(ctx context.Context) (bool, error) {
		holders, err := w.fixture.Stores.lockHolders(ctx, w.fixture.Workers(), running)
		stuck := blockedWorkers(holders, func(name string) bool { return running[name] || name == otherSession })
		return stuck[w.Name], err
	})
}
