package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/internal/known"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/runner/timeline"
	"lostreply/harness/internal/sandbox/secret"
	"lostreply/harness/internal/store"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Hooks let a caller observe a run.
type Hooks struct {
	// Begin runs before any program starts. It may be nil.
	Begin func(fx *fixture.Fixture)
	// End runs after the checks under `expect`, and reads from the same database snapshot. It is not called if a step
	// or a check could not be evaluated. If End returns an error, the scenario is inconclusive.
	End func(ctx context.Context, fx *fixture.Fixture) error
	// Step is called before each step. It may be nil.
	Step func(scenario.Step)
	// Needed is called after the last step, with the peak resource usage of the programs. It may be nil.
	Needed func(timeline.Needs)
	// StoreFailed is called if the run is inconclusive because a store's server failed. It may be nil.
	StoreFailed func(error)
	// KeepSecrets disables the redaction of environment variable values in the result. The caller must then redact
	// whatever it writes.
	KeepSecrets bool
	// KeepOutput keeps the workers' full output, even if no results are saved.
	KeepOutput bool
	// Starts says whether the programs are recorded, restored or started cold.
	Starts prepare.SharedStarts
	// Measured gets the run's measures. It may be nil.
	Measured *fixture.Measures
}

// NewResult returns the result of a scenario that has not run yet.
func NewResult(s *scenario.Scenario, variant string) report.Result {
	return report.Result{
		Scenario: s.Name(), Title: s.Title, System: s.System.Name.Value, Version: s.Version,
		Variant: variant, File: s.File, Limits: s.Limits, Attempts: 1, Day: known.DayOf(s.DayOfRuns()),
	}
}

// RunScenario runs a scenario once and returns its result. It never retries. An error of lostreply itself becomes an
// entry of the result, which is then inconclusive. The scenario is skipped if the machine lacks something that it
// needs.
func RunScenario(ctx context.Context, shared *prepare.Shared, s *scenario.Scenario, hooks Hooks) report.Result {
	started := realtime.Now()
	r := NewResult(s, shared.VariantOf(s))
	secrets := secret.Of(nil)
	if !hooks.KeepSecrets {
		secrets = s.Secrets()
	}
	var fx *fixture.Fixture
	reason, err := shared.WhySkipped(ctx, s)
	if reason != "" {
		r.Skipped = reason
		r.Judge()
		return r
	}
	if err == nil {
		fx, err = fixture.New(ctx, shared, s, hooks.Starts)
	}
	if err != nil {
		r.Entries = append(r.Entries, inconclusiveEntry(err, s.At))
	} else {
		err = executeWithSidecars(ctx, fx, &r, hooks)
		if hooks.Measured != nil {
			*hooks.Measured = fx.Measures()
		}
		r.History.Workers = describeWorkers(fx, s, shared.SavesResults() || hooks.KeepOutput)
		if err := fx.TearDown(context.WithoutCancel(ctx)); err != nil {
			r.Entries = append(r.Entries, inconclusiveEntry(fmt.Errorf("tear down: %w", err), s.At))
		}
		recorded := fx.History()
		r.History.Operations, r.History.Effects = recorded.Operations, recorded.Effects
		r.History.Start, r.History.RealTime = fx.Time.Start.UTC(), shared.WhyRealClock(ctx) != ""
		r.History.Incomplete, r.History.ClockSteps = fx.Stores.Incomplete, fx.ClockSteps
		secrets = secrets.WithPasswords(fx.Passwords()...)
	}
	if hooks.StoreFailed != nil && (errors.As(err, new(store.ServerError)) || errors.As(err, new(store.NoServer))) {
		hooks.StoreFailed(err)
	}
	r.Conceal(secrets.Redact)
	r.Duration = realtime.Since(started)
	r.Judge()
	return r
}

// executeWithSidecars runs a scenario while its sidecars run. A sidecar that ends early may have caused every failure,
// and so may a failed store, a full disk or an exceeded limit. In these cases the failures are removed, the result is
// inconclusive, and the error says why.
func executeWithSidecars(ctx context.Context, fx *fixture.Fixture, r *report.Result, hooks Hooks) error {
	if hooks.Begin != nil {
		hooks.Begin(fx)
	}
	ctx, err := fx.StartSidecars(ctx)
	if err == nil {
		(&execution{fx: fx, result: r, hooks: hooks}).run(ctx)
		if hooks.Needed != nil {
			hooks.Needed(fx.Time.Needs())
		}
		addGeneralProblems(fx, r)
		err = fx.SidecarError()
	}
	err = cmp.Or(fx.LimitError(), fx.Stores.Health(ctx), err)
	err = cmp.Or(fx.Files.WhyFull(err != nil || slices.ContainsFunc(r.Entries, didNotPass)), err)
	if err != nil {
		r.Entries = append(slices.DeleteFunc(r.Entries, didNotPass), inconclusiveEntry(err, fx.Scenario().At))
	}
	return err
}

// execution is the state of one run of a scenario's steps.
type execution struct {
	fx     *fixture.Fixture
	result *report.Result
	hooks  Hooks

	armed      []*step.Inject // the faults that wait for their event
	begun      int            // the number of the scenario's own steps that have begun, apart from `inject`
	hasStopped bool           // a step has failed, and the result says why
}

// role says how the outcome of a step counts.
type role int

const (
	judging   role = iota // its checks count, and an error ends the run
	driving               // it drives a run with an injected fault, which only the final checks judge
	injecting             // it is part of that fault
)

// run runs the steps, waits until the workers are quiescent, and runs the final checks.
func (e *execution) run(ctx context.Context) {
	fx, s := e.fx, e.fx.Scenario()
	stepsCtx, cancel := fx.UntilInconclusive(ctx)
	defer cancel()
	role := judging
	if s.Injects() {
		role = driving
		e.armInjections(stepsCtx)
	}
	checksStart := step.FinalChecksStart(s.Steps)
	if !e.runSteps(stepsCtx, s.Steps[:checksStart], role) {
		return
	}
	if mustAwaitQuiescence(s, s.Steps[:checksStart]) {
		step.AwaitDeadlines(stepsCtx, fx, slices.Concat(s.Steps[checksStart:], s.Expect))
		if err := fx.AwaitQuiescence(stepsCtx, nil, 0); err != nil && !e.hasStopped {
			e.add(inconclusiveEntry(err, s.At))
		}
	}
	if e.hasStopped || !e.runSteps(stepsCtx, s.Steps[checksStart:], role) || !e.disarmInjections(ctx) {
		return
	}
	err := fx.Stores.InSnapshot(ctx, func() error {
		if !e.runSteps(ctx, s.Expect, judging) {
			return errStopped
		}
		if e.hooks.End == nil {
			return nil
		}
		if err := fx.Files.WhyFull(true); err != nil {
			return err
		}
		return e.hooks.End(ctx, fx)
	})
	if err != nil && !errors.Is(err, errStopped) {
		e.add(inconclusiveEntry(err, s.At))
	}
}

func (e *execution) add(entries ...report.Entry) {
	e.result.Entries = append(e.result.Entries, entries...)
}

// mustAwaitQuiescence reports whether the final checks must wait for quiescence after these steps. A worker may react
// to a lost reply a minute later.
func mustAwaitQuiescence(s *scenario.Scenario, steps []scenario.Step) bool {
	if len(steps) > 0 {
		if wait, ok := steps[len(steps)-1].Action.(*step.Wait); ok && wait.Rest {
			return false
		}
	}
	return s.Ends == ""
}

// errStopped ends a snapshot or a wait after a step has failed. The result already says why.
var errStopped = errors.New("a step has failed")

// addGeneralProblems adds the results of the checks that apply to every scenario, such as invalid calls to fakes and
// leftover processes.
func addGeneralProblems(fx *fixture.Fixture, r *report.Result) {
	start := fx.Scenario().At
	entriesOf := func(failures []check.Line) (entries []report.Entry) {
		for _, line := range failures {
			entries = append(entries,
				report.Entry{Kind: report.Check, Line: line, At: fileAndLine(start), After: fx.Recorded()})
		}
		return entries
	}
	var leftovers []report.Entry
	if !fx.Scenario().Injects() {
		leftovers = entriesOf(fx.LeftoverProcesses())
	}
	// A bad call is a likely cause of the other failures, so it comes before them.
	firstFailure := slices.IndexFunc(r.Entries, didNotPass)
	if firstFailure < 0 {
		firstFailure = len(r.Entries)
	}
	r.Entries = append(slices.Insert(r.Entries, firstFailure, entriesOf(fx.BadCalls())...), leftovers...)
	for _, note := range fx.Notes() {
		r.Entries = append(r.Entries, report.Entry{Kind: report.Note, Text: note, At: fileAndLine(start)})
	}
	var reasons []fixture.Inconclusive
	if !isInconclusive(r) {
		reasons = fx.WhyInconclusive()
	} else if fx.Scenario().IsRunOfSearch { // a fault that was not injected is tried again, which must not hide these
		reasons = fx.WhyUnobserved()
	}
	for _, why := range reasons {
		r.Entries = append(r.Entries, report.Entry{
			Kind:        report.Inconclusive,
			Text:        why.Reason,
			At:          fileAndLine(cmp.Or(why.At, start)),
			WorkerEnded: why.WorkerEnded,
		})
	}
}

// runSteps runs steps in order. It stops at the first one that fails, and returns false then.
func (e *execution) runSteps(ctx context.Context, steps []scenario.Step, role role) bool {
	for _, s := range steps {
		err := e.runStep(ctx, s, role)
		switch {
		case e.hasStopped: // by a fault that has interrupted the step
			return false
		case err == nil:
		case role == driving && e.fx.Supervisor.HasBegun() && e.isCausedByFault(ctx, err) && s.Has(scenario.NeedsProgress):
			e.add(skipped(s, err))
		case (role == injecting || role == driving && !e.fx.Supervisor.HasBegun()) && e.isCausedByFault(ctx, err):
			e.stop(s, notInjected{err})
			return false
		default:
			e.stop(s, err)
			return false
		}
	}
	return true
}

// runStep runs one step, and adds its entries to the result.
func (e *execution) runStep(ctx context.Context, s scenario.Step, role role) error {
	fx, r := e.fx, e.result
	if role == driving {
		if err := fx.Supervisor.RestartDue(ctx); err != nil {
			return err
		}
	}
	if e.hooks.Step != nil {
		e.hooks.Step(s)
	}
	r.History.Steps = append(r.History.Steps, describeStep(ctx, fx, s, r))
	fx.Steps = r.History.Steps
	if role != injecting && s.Kind != "inject" {
		e.begun++
		fx.Faults.BeginStep(e.begun)
	}
	if inject, ok := s.Action.(*step.Inject); ok && inject.Trigger() == nil {
		return fx.Time.Uninterrupted(func() error { return e.inject(ctx, inject) })
	}
	entries, err := step.Do(ctx, fx, s)
	if role != judging {
		entries = slices.DeleteFunc(entries, func(entry report.Entry) bool { return entry.Kind == report.Check })
	}
	for i := range entries {
		entries[i].After = fx.Recorded()
		addStepText(&entries[i], fx.Scenario().StepText(s.At), r)
	}
	e.add(entries...)
	return err
}

// stop ends the run as inconclusive, because a step has failed.
func (e *execution) stop(s scenario.Step, err error) {
	var causes []string
	if s.Has(scenario.AwaitsWorker) {
		causes = e.fx.UnusedScriptEntries()
	}
	stopped := inconclusiveEntry(err, s.At, causes...)
	stopped.Step = e.fx.Scenario().StepText(s.At)
	e.add(stopped)
	e.hasStopped = true
}

// addStepText attaches the step's YAML source to a check that did not pass. It drops the check's query results (Facts)
// if they equal the last ones in r, so that they are printed only once.
func addStepText(entry *report.Entry, step []string, r *report.Result) {
	if entry.Kind != report.Check || entry.Line.Verdict == check.Pass {
		return
	}
	if entry.Line.Outcome == "" { // a check in `any` has its own lines
		entry.Step = step
	}
	for _, earlier := range slices.Backward(r.Entries) {
		if len(earlier.Facts) > 0 {
			if slices.Equal(earlier.Facts, entry.Facts) {
				entry.Facts = nil
			}
			return
		}
	}
}

func isInconclusive(r *report.Result) bool {
	return slices.ContainsFunc(r.Entries, func(e report.Entry) bool { return e.Kind == report.Inconclusive })
}

// inconclusiveEntry turns an error into an entry that makes the scenario inconclusive. The lines in causes may explain
// the error, and are shown below it.
func inconclusiveEntry(err error, position yaml.Position, causes ...string) report.Entry {
	entry := report.Entry{Kind: report.Inconclusive, At: fileAndLine(position), Text: err.Error(), Context: causes}
	entry.Err = err
	if inconclusive, ok := errors.AsType[fixture.Inconclusive](err); ok {
		entry.Context, entry.WorkerEnded = append(causes, inconclusive.Hints...), inconclusive.WorkerEnded
	}
	if first, rest, found := strings.Cut(entry.Text, "\n"); found {
		entry.Text = first
		entry.Context = append(strings.Split(rest, "\n"), entry.Context...)
	}
	return entry
}

func fileAndLine(position yaml.Position) string {
	return fmt.Sprintf("%s:%d", position.File, position.Line)
}

// didNotPass reports whether an entry keeps its scenario from passing.
func didNotPass(e report.Entry) bool {
	return e.Kind == report.Inconclusive || e.Kind == report.Check && e.Line.Verdict != check.Pass
}
