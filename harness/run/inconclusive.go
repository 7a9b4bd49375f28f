package run

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/clock"
	"lostreply/harness/history"
	"lostreply/harness/sandbox/process"
	"lostreply/harness/scenario/yaml"
)

// Inconclusive says why a run proves nothing about the system. For example, a breakpoint was not reached, or a worker
// had ended before it was killed.
type Inconclusive struct {
	Reason string
	// Hints are lines that help to find the cause, such as the events that did happen.
	Hints []string
	// At is the place in the scenario, if WhyInconclusive knows one. A step's error has the step's place instead.
	At yaml.Position
	// WorkerEnded means that the cause is a worker that ended by itself.
	WorkerEnded bool
}

// Error returns the reason.
func (i Inconclusive) Error() string { return i.Reason }

// asInconclusive turns an error into an Inconclusive. It returns nil for nil.
func asInconclusive(err error) error {
	if err == nil {
		return nil
	}
	return Inconclusive{Reason: err.Error(), WorkerEnded: errors.Is(err, process.ErrAlreadyEnded)}
}

// UntilInconclusive returns a context for the steps. It also ends if the run becomes inconclusive.
func (fx *Fixture) UntilInconclusive(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	unregister := context.AfterFunc(fx.aborted, func() { cancel(context.Cause(fx.aborted)) })
	return ctx, func() { unregister(); cancel(nil) }
}

// WhyInconclusive returns the reasons why the run may prove nothing although every check ran. For example, a worker
// may have reached its database without lostreply, or a fault hit fewer events than planned.
func (fx *Fixture) WhyInconclusive() []Inconclusive {
	reasons := fx.unusedScriptEntries()
	for _, w := range fx.Workers() {
		reasons = slices.Concat(reasons,
			because(bypassedProxy(w)), unexpectedExit(w), because(proxyProblems(w)), unexplainedExit(w))
	}
	return slices.Concat(reasons,
		fx.peers.unreachable(), fx.Faults.unfinishedRepeats(), fx.Time.lostTimers(), fx.refusals.ineffective(),
		fx.Outages.ineffective())
}

func because(texts []string) (reasons []Inconclusive) {
	for _, text := range texts {
		reasons = append(reasons, Inconclusive{Reason: text})
	}
	return reasons
}

// bypassedProxy returns a reason if the worker must have used a database, but never connected through lostreply.
func bypassedProxy(w *Worker) []string {
	healthy := !w.HasEnded() || w.Ending().String() == "exit 0"
	if w.isPrivate() || !healthy || w.hasConnected() || w.system.Databases.Len() == 0 ||
		!usesDatabases(w) {
		return nil
	}
	return []string{fmt.Sprintf("worker %s never connected through the database proxy: it bypasses "+
		"the proxy, logs in with its own password, or needs no database (then set databases: [])", w.Name)}
}

// unexpectedExit returns a reason if the worker ended with an error that no step expects. The checks may pass only
// because the worker did not get further.
func unexpectedExit(w *Worker) []Inconclusive {
	if !w.HasEnded() || w.ExitReported || w.Ending().String() == "exit 0" || w.MayFail() {
		return nil
	}
	lastOutput := ""
	if lines := w.Lines(); len(lines) > 0 {
		lastOutput = fmt.Sprintf(", and printed last: %s", check.Shorten(lines[len(lines)-1].Printable()))
	}
	return []Inconclusive{{WorkerEnded: true, Reason: fmt.Sprintf("worker %[1]s ended by itself (%[2]s)%[3]s. If you "+
		"expect that, add `check: {worker: %[1]s, ended: {any: true}}`; or start it again, as your deployment does",
		w.Name, w.Ending(), lastOutput)}}
}

// proxyProblems returns the reasons why the worker's events may be incomplete.
func proxyProblems(w *Worker) []string {
	var reasons []string
	add := func(problem any) { reasons = append(reasons, fmt.Sprintf("worker %s: %v", w.Name, problem)) }
	for _, reason := range w.doubts(func(event string) bool { return event == "" || w.fixture.scenario.Uses(event) }) {
		add(reason)
	}
	if w.HasEnded() && w.closeErr != nil {
		add(w.closeErr)
	}
	return reasons
}

// doubts returns the reasons why the worker's events may be incomplete, for each event whose name passes the filter.
func (w *Worker) doubts(wanted func(event string) bool) (reasons []string) {
	for _, doubt := range w.problems().Doubts {
		if wanted(doubt.Event) {
			reasons = append(reasons, doubt.Reason)
		}
	}
	return reasons
}

func usesDatabases(w *Worker) bool {
	definition, _ := w.fixture.system.Programs.Get(w.Program)
	return definition.Databases == nil || len(*definition.Databases) > 0
}

// unexplainedExit returns a reason if the worker failed as expected but no step checks its output. It may have failed
// for another reason. For example, it could not even start.
func unexplainedExit(w *Worker) []Inconclusive {
	expected, found := w.fixture.scenario.UnexplainedExit(w.id())
	if !found || !w.HasEnded() || w.Ending().Exit != expected.Status {
		return nil
	}
	last := ""
	for _, line := range w.Lines() {
		if line.Stream == process.Stderr || line.Stream == process.Stdout && last == "" {
			last = line.Printable()
		}
	}
	if last == "" {
		return nil
	}
	return []Inconclusive{{At: expected.At, Reason: fmt.Sprintf("worker %[1]s ended with exit %[2]d, as expected, "+
		"but maybe for the wrong reason: it printed %[3]s. Say what it must print (prints: TEXT for run, line: "+
		"TEXT for wait, or check: {worker: %[1]s, line: TEXT})",
		w.Name, expected.Status, check.Text(check.Shorten(last)))}}
}

// BadCalls returns failures that count in every scenario: violations, connections that lostreply refused, and
// connections to a database that is not the system's.
func (fx *Fixture) BadCalls() []check.Line {
	var failures []check.Line
	for _, name := range slices.Sorted(maps.Keys(fx.services)) {
		failures = append(failures, violationsOf(name, fx.History().Calls(name))...)
	}
	for _, w := range fx.Workers() {
		for _, violation := range w.problems().Violations {
			failures = append(failures,
				check.Line{Verdict: check.Fail, Title: fmt.Sprintf("%s.%d %s", w.Name, w.Incarnation, violation)})
		}
		for _, refused := range w.refusedConnections() {
			failures = append(failures, check.Line{
				Verdict: check.Fail, Title: fmt.Sprintf("%s.%d %s", w.Name, w.Incarnation, refused.problem()),
				Why: refused.remedy(),
			})
		}
	}
	return failures
}

func violationsOf(service string, calls []*history.Operation) []check.Line {
	var violations []string
	for _, op := range calls {
		if op.Call.Violation != "" {
			violations = append(violations, fmt.Sprintf("%s %d of worker %s (%s %s): %s", op.Call.Kind, op.Call.Nth,
				op.Worker, op.Verb, op.Object, op.Call.Violation))
		}
	}
	if len(violations) == 0 {
		return nil
	}
	return []check.Line{{
		Verdict: check.Fail, Title: service + " violations",
		Expected: "none", Actual: fmt.Sprint(len(violations)), Difference: violations,
	}}
}

// LeftoverProcesses returns a failure for each worker that has left processes behind.
func (fx *Fixture) LeftoverProcesses() []check.Line {
	var failures []check.Line
	for _, worker := range fx.Workers() {
		if leftovers := awaitLeftovers(fx.context, worker); len(leftovers) > 0 {
			failures = append(failures, check.Line{
				Verdict: check.Fail, Title: worker.Name + " leftover processes",
				Expected: "none", Actual: check.Text(strings.Join(leftovers, " | ")),
			})
		}
	}
	return failures
}

// exitGrace is how long a worker's other processes may live after its first process has ended.
const exitGrace = time.Second

// awaitLeftovers returns the command lines of the processes that lived on after the worker's first process.
func awaitLeftovers(ctx context.Context, w *Worker) []string {
	if !w.HasEnded() && !w.terminated && len(w.Leftovers()) > 0 {
		ctx, cancel := clock.WithDeadline(ctx, w.fixture.scenario.StepTimeout())
		defer cancel()
		if w.time.Poll(ctx, exitGrace, func(context.Context) (bool, error) { return w.HasEnded(), nil }) != nil {
			return w.Leftovers()
		}
	}
	if !w.HasEnded() {
		return nil
	}
	return w.Ending().Leftovers
}
