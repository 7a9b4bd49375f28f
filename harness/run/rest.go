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

// AwaitAllAtRest waits until the workers are at rest. The expectations are judged only then, because a worker may react
// to a lost reply a second later. It skips workers that use no database: lostreply can't see them poll.
func (fx *Fixture) AwaitAllAtRest(ctx context.Context) error {
	var workers []*Worker
	for _, worker := range fx.Workers() {
		if !worker.HasEnded() && fx.scenario.MustRest(worker.id()) && fx.usesDatabases(worker.Program) {
			workers = append(workers, worker)
		}
	}
	fx.awaitRetries(ctx)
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
			group.Go(func() error { return fx.awaitRestOf(groupCtx, worker) })
		}
		if err := group.Wait(); err != nil {
			return err
		}
		roundEnd := fx.Recorded()
		work := slices.DeleteFunc(fx.workEvents(), func(e history.Event) bool { return e.Sequence <= roundStart })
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
func (fx *Fixture) awaitRetries(ctx context.Context) {
	ctx, cancel := clock.WithDeadline(ctx, retryTime)
	defer cancel()
	_ = clock.Until(ctx, func(context.Context) (bool, error) {
		return !slices.ContainsFunc(fx.Workers(), (*Worker).mayRetry), nil
	})
}

// mayRetry reports whether the worker may still retry something after a fault.
//
// Usually that is so until each request that a fault hit has been sent again, and has got a reply that is not idle. But
// mayRetry stays true if it is not known which requests a fault hit. It also stays true if the steps end by waiting for
// a fact, or if a fault hit a worker that need not come to rest. The wait in awaitRetries is then all the time that the
// worker gets.
func (w *Worker) mayRetry() bool {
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

// awaitRestOf waits until one worker is at rest. Its error is Inconclusive if the scenario's deadline passes. The
// deadline restarts whenever the worker gets closer to rest, so that slow pollers don't time out.
func (fx *Fixture) awaitRestOf(ctx context.Context, worker *Worker) error {
	if worker.terminated { // it may poll until its grace period is over
		select {
		case <-worker.ended:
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
	for _, await := range []func(context.Context, *Worker) error{fx.awaitServerAtRest, fx.awaitLock} {
		watchers.Go(func() { results <- await(ctx, worker) })
	}
	progress, emptyPoll := fx.watchPolls(ctx, worker)

	deadline, cancel := clock.WithDeadline(ctx, fx.scenario.StepTimeout())
	defer func() { cancel() }()
	resetDeadline := func() {
		cancel()
		deadline, cancel = clock.WithDeadline(ctx, fx.scenario.StepTimeout())
	}
	var problem error // why awaitServerAtRest or awaitLock has given up
	lastWork := ""    // the unfinished work at the last empty poll
	for {
		select {
		case <-worker.ended:
			return nil
		case problem = <-results:
			if problem == nil {
				return nil
			}
		case <-progress:
			resetDeadline()
		case <-emptyPoll:
			if fx.wasCalled(worker) && !worker.pollsByItself() {
				continue // the calls may have caused these queries
			}
			const ignoreQueries = true
			work := fx.unfinishedWork(worker, ignoreQueries)
			if work == "" { // one thread of the worker may still compute while another one polls
				problem = fx.catchUp(deadline, worker)
				work = fx.unfinishedWork(worker, ignoreQueries)
			}
			if work == "" && problem == nil {
				return nil
			}
			if work != lastWork {
				lastWork = work
				resetDeadline()
			}
		case <-deadline.Done():
			return fx.notAtRest(worker, cmp.Or(problem, context.Cause(deadline)))
		}
	}
}

// notAtRest is the error for a worker that did not come to rest in time.
func (fx *Fixture) notAtRest(worker *Worker, why error) error {
	work := fx.unfinishedWork(worker, !fx.wasCalled(worker))
	if work != "" {
		work = " It has " + work + "."
	}
	return Inconclusive{Hints: worker.LastActivity(), Reason: fmt.Sprintf("worker %[1]s did not come to rest: "+
		"%[2]v.%[3]s The checks would miss its later work: end the steps with one that waits for it, such as "+
		"`wait: {worker: %[1]s, line: …}`, or set `ends: now`. If it only sends a heartbeat, "+
		"add that statement to the database's `ignore`", worker.Name, why, work)}
}

// awaitLock waits until a worker waits, directly or through others, for a lock of a worker whose event is held. If no
// event is held, it waits until the context ends.
func (fx *Fixture) awaitLock(ctx context.Context, worker *Worker) error {
	running, anyHeld := map[string]bool{}, false
	for _, each := range fx.Workers() {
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
		holders, err := fx.Stores.lockHolders(ctx, fx.Workers(), running)
		stuck := blockedWorkers(holders, func(name string) bool { return running[name] || name == otherSession })
		return stuck[worker.Name], err
	})
}
