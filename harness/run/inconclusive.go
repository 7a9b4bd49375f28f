package run

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"lostreply/harness/check"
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
		fx.peers.unreachable(), fx.Faults.unfinishedRepeats(), fx.Stores.unnoticedAdvances(), fx.refusals.ineffective())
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
