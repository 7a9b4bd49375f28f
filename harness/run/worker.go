package run

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/sandbox/process"
)

// linesShown is how many of a worker's last lines LastLines returns.
const linesShown = 10

// Worker is one incarnation of a worker: a process group, and its connections.
type Worker struct {
	Name        string
	Incarnation int              // the number of this incarnation, from 1; 0 for a sidecar
	originalID  history.WorkerID // its name at the start, by which the gate knows it: see swapNames
	Program     string
	Command     []string
	// Expected is how a step expected the worker to end; empty if no step has waited for its end.
	Expected string
	// ExitReported is true if a failed check already says how the worker ended.
	ExitReported bool

	after int // how many events the history had at its start

	*router
	values     placeholders // what ${main.url} and the like stand for in this incarnation
	fixture    *Fixture
	group      *process.Group
	active     atomic.Bool   // see MarkActive
	stopped    bool          // by Stop
	terminated bool          // it got SIGTERM from Terminate
	exiting    sync.Mutex    // makes the exit event appear at the moment HasEnded turns true
	ended      chan struct{} // closed when its processes, connections and calls have ended
	done       chan struct{} // closed after ended, when its exit has also passed the gate
	closeErr   error         // what went wrong at its end; valid once ended is closed
}

// watch waits for the worker's end, and then reports its exit to the gate. By then, the worker's database sessions have
// ended, so it holds no locks any more.
func (w *Worker) watch(ctx context.Context) {
	<-w.group.Ended()
	close(w.gone)
	w.closeErr = errors.Join(w.closeListeners(ctx), w.finishCalls(ctx))
	w.disconnect()
	w.time.work.Begin() // see isEnding
	w.exiting.Lock()
	_, breakpoint, decision := w.fixture.gate.Admit(history.Operation{
		WorkerID: w.originalID, Kind: history.Exit, Names: []string{history.ExitName},
		Command: history.Command{Verb: w.group.Ending().String()},
	}, history.Reply)
	close(w.ended)
	w.exiting.Unlock()
	if breakpoint != nil {
		w.time.work.End()
		_, decision, _ = w.fixture.gate.Await(ctx, breakpoint)
		w.time.work.Begin()
	}
	close(w.done)
	decision.ReportApplied()
	w.time.work.End()
}

// isEnding reports whether the worker's processes are gone, and watch is at work. Time must stand still meanwhile, unless
// watch waits for a statement that sleeps.
func (w *Worker) isEnding() bool {
	return !isClosed(w.ended) && w.group.IsEnding() && !w.lingers()
}

// isRunning reports whether the worker has neither ended nor been stopped.
func (w *Worker) isRunning() bool { return !w.HasEnded() && !w.stopped }

// finishCalls waits until the services have finished the calls of a worker that has ended. If the gate holds an event
// of the worker, finishCalls does not wait for the services: a later step decides when that event goes on.
func (w *Worker) finishCalls(ctx context.Context) error {
	failures := []error{w.network.CatchUp()}
	if w.isHeld() {
		return failures[0]
	}
	for _, server := range w.services {
		failures = append(failures, server.Settle(ctx))
	}
	return errors.Join(failures...)
}

func (w *Worker) closeServices() {
	for _, server := range w.services {
		server.Close()
	}
}

// AwaitExit waits until the worker has ended, and no step holds its exit.
func (w *Worker) AwaitExit(ctx context.Context) error { return w.time.await(ctx, w.done) }

// History returns the operations of this incarnation so far.
func (w *Worker) History() history.History { return w.fixture.History().Of(w.id()) }

// Describe returns the worker as a history has it. With allOutput, that includes everything that it has printed.
func (w *Worker) Describe(allOutput bool) history.Worker {
	described := history.Worker{
		WorkerID: w.id(), Program: w.Program, Command: w.Command, After: w.after, Expected: w.Expected,
		Competes: w.fixture.scenario.Competes(w.id()), LastLines: printable(w.group.LastLines(linesShown)),
	}
	if allOutput {
		described.Output = printable(w.Lines())
	}
	if w.HasEnded() {
		described.Ending = w.Ending().String()
	}
	return described
}

func printable(lines []process.Line) (texts []string) {
	for _, line := range lines {
		texts = append(texts, line.Printable())
	}
	return texts
}

// isHeld reports whether the gate holds an event of the worker now.
func (w *Worker) isHeld() bool {
	return w.fixture.gate.IsHolding(w.originalID)
}

// currentName is Name, for other goroutines than that of the steps: see swapNames.
func (w *Worker) currentName() string {
	w.fixture.mutex.Lock()
	defer w.fixture.mutex.Unlock()
	return w.Name
}

func (w *Worker) id() history.WorkerID {
	return history.WorkerID{Worker: w.Name, Incarnation: w.Incarnation}
}

// HasEnded reports whether the worker has ended. Its exit may still be held.
func (w *Worker) HasEnded() bool {
	w.exiting.Lock()
	defer w.exiting.Unlock()
	return isClosed(w.ended)
}

func isClosed(ch <-chan struct{}) bool {
	select {
	case <-ch:
		return true
	default:
		return false
	}
}

// Leftovers returns the command lines of processes that have outlived the worker's first process. It returns none while
// the first process runs.
func (w *Worker) Leftovers() []string { return w.group.Leftovers() }

// Ending returns how the worker ended. It is valid once HasEnded is true.
func (w *Worker) Ending() process.Ending { return w.group.Ending() }

// Lines returns what the worker has printed so far.
func (w *Worker) Lines() []process.Line { return w.group.Lines() }

// LastLines returns the last lines that the worker has printed, below a heading.
func (w *Worker) LastLines() []string {
	return history.Worker{WorkerID: w.id(), LastLines: printable(w.group.LastLines(linesShown))}.Printed()
}

// LastActivity returns a running worker's last request, and LastLines.
func (w *Worker) LastActivity() []string {
	lines := w.LastLines()
	if request, found := w.lastRequest(); found {
		lines = append([]string{"last request: " + request.String()}, lines...)
	}
	return lines
}

// OnlyRequestsRemain reports whether all processes of the worker have ended, but a server still handles their requests.
func (w *Worker) OnlyRequestsRemain() bool { return isClosed(w.group.Ended()) && !w.HasEnded() }

// AwaitLine waits until the worker prints a line with this text. Its error wraps process.ErrEnded if the worker ends
// without such a line; HasEnded is true by then.
func (w *Worker) AwaitLine(ctx context.Context, text string) error {
	err := w.group.WaitLine(ctx, w.time.Until, func(line process.Line) bool { return strings.Contains(line.Text, text) })
	if errors.Is(err, process.ErrEnded) {
		_ = w.time.await(ctx, w.ended)
	}
	if err == nil {
		w.MarkActive()
	}
	return err
}

// Kill ends the worker by SIGKILL. Its unhandled requests are dropped. When Kill returns, all its processes and
// database sessions have ended.
func (w *Worker) Kill(ctx context.Context) error {
	w.fixture.gate.MarkDead(w.originalID)
	if err := w.group.Kill(ctx); err != nil {
		return asInconclusive(err)
	}
	if err := w.time.await(ctx, w.ended); err != nil {
		return Inconclusive{Hints: w.LastActivity(), Reason: fmt.Sprintf("worker %s was killed, but "+
			"its requests have not finished: %v", w.Name, err)}
	}
	return w.closeErr
}

// Stop halts all processes of the worker by SIGSTOP. Then it lets the worker's held events go on: the server handles
// them, but the worker does not see the replies.
func (w *Worker) Stop(ctx context.Context) error {
	if err := w.group.Stop(ctx); err != nil {
		return asInconclusive(err)
	}
	w.stopped = true
	return w.ReleaseAll(ctx)
}

// ReleaseAll lets the worker's held events go on.
func (w *Worker) ReleaseAll(ctx context.Context) error {
	for _, breakpoint := range w.fixture.gate.ReleaseAll(w.originalID) {
		if breakpoint.Event().Phase == history.Reply {
			continue // a stopped worker takes the reply only after Continue
		}
		if err := awaitApplied(ctx, w.fixture.gate, breakpoint, "stop"); err != nil {
			return err
		}
	}
	return nil
}

// Signal sends a signal to the worker as its deployment would: see process.Group.Signal.
func (w *Worker) Signal(ctx context.Context, name string) error {
	return asInconclusive(w.group.Signal(ctx, name))
}

// AwaitSignal waits until the worker has handled its last signal. One of the worker's events must be held.
func (w *Worker) AwaitSignal(ctx context.Context) error {
	return asInconclusive(w.group.AwaitSignal(ctx, w.time.Until))
}

// Terminate sends SIGTERM to the worker and returns at once. If the worker outlives the grace period, it is killed.
func (w *Worker) Terminate(ctx context.Context, grace time.Duration) error {
	if err := w.Signal(ctx, "TERM"); err != nil {
		return err
	}
	w.terminated = true
	stop := w.time.After(grace, func() {
		if !isClosed(w.group.Ended()) {
			w.fixture.gate.MarkDead(w.originalID)
			_ = w.group.KillIfAlive(w.fixture.context) // if that fails, the worker keeps running, and the scenario shows it
		}
	})
	go func() {
		<-w.group.Ended()
		stop()
	}()
	return nil
}

// TerminateHeld is Terminate and AwaitSignal, for a fault.Action on an event of the worker.
func (w *Worker) TerminateHeld(ctx context.Context, grace time.Duration) error {
	w.time.work.End() // the task of the event's connection
	defer w.time.work.Begin()
	if err := w.Terminate(ctx, grace); err != nil {
		return err
	}
	return w.AwaitSignal(ctx)
}

// Continue lets a stopped worker go on.
func (w *Worker) Continue(ctx context.Context) error {
	w.stopped = false
	w.fixture.observer.wake(w.originalID)
	return asInconclusive(w.group.Continue(ctx))
}

// tearDown ends the worker if it still runs. The gate drops what the worker still sends.
func (w *Worker) tearDown(ctx context.Context) error {
	if !w.HasEnded() {
		w.fixture.gate.MarkDead(w.originalID)
		if err := w.group.KillIfAlive(ctx); err != nil {
			return err
		}
		w.giveUp()
	}
	w.closeServices()
	select {
	case <-w.done:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("worker %s did not end: %w", w.Name, context.Cause(ctx))
	}
}

// RequireActivity returns an Inconclusive if the worker runs and has not done anything yet. A fault then proves
// nothing: the worker's interpreter may still be starting.
func (w *Worker) RequireActivity() error {
	// Its output counts only after MarkActive: other lines may come from a wrapper, such as npm.
	if _, sent := w.lastRequest(); sent || w.HasEnded() || w.isHeld() || w.hasConnected() || w.active.Load() {
		return nil
	}
	return Inconclusive{Reason: fmt.Sprintf("worker %[1]s had done nothing yet: no query, no "+
		"call. Wait for its first work before this step (by breakpoint, await, or wait: {worker: %[1]s, line: TEXT}), or "+
		"add early: true if you intend this", w.Name)}
}

// MarkActive notes that the worker has become ready, printed a line that a step waits for, or accepted a connection.
func (w *Worker) MarkActive() { w.active.Store(true) }

// hasConnected reports whether the worker has ever connected to a database through lostreply.
func (w *Worker) hasConnected() bool {
	return slices.ContainsFunc(w.system.Databases.Names(), func(name string) bool {
		return w.listeners[name].Activity().Connections > 0
	})
}

// lastRequest returns the worker's last request, or false if it has sent none.
func (w *Worker) lastRequest() (history.Event, bool) {
	for _, e := range slices.Backward(w.History().Events()) {
		if e.Phase == history.Request {
			return e, true
		}
	}
	return history.Event{}, false
}

// MayFail reports whether the worker may end with an error: see scenario.Scenario.MayFail.
func (w *Worker) MayFail() bool { return w.fixture.scenario.MayFail(w.id()) }
