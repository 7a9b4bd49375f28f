package runs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/store"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// errUnknownCall aborts a run when a worker calls a service that has no fake. The connection is refused, which the real
// service would not do, so the rest of the run would be meaningless.
var errUnknownCall = errors.New("a worker made a call for which there is no fake")

// observe runs a scenario and collects its observation. It first prepends a monitoring step to built.
func (t *Runner) observe(ctx context.Context, s config.Setting, built *scenario.Scenario) *Observation {
	r, requested := &Observation{}, realtime.Now()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var running *fixture.Fixture
	var began time.Time
	var invariants []history.Invariant
	watch := Probe(func(during context.Context, fx *fixture.Fixture) error {
		running, r.setupTime = fx, realtime.Since(requested)
		if s.IsDiscovering {
			r.Tables, r.hasTables = tablesOf(during, fx)
			began = realtime.Now()
			t.watchLanguages(fx)
		}
		unknown, release := fx.UntilUnknownCall(ctx)
		context.AfterFunc(unknown, func() { stop(errUnknownCall); release() })
		return nil
	})
	built.Steps = append([]scenario.Step{watch.Step()}, built.Steps...)
	atStep, end := t.waits.begin(s.Options.HasSetup, func(what string) { s.Options.WaitsFor(s.System.Conceal(what)) })
	defer end()
	result := runner.RunScenario(ctx, t.shared, built, runner.Hooks{
		KeepSecrets: true,
		KeepOutput:  true,
		Step: func(next scenario.Step) {
			atStep(next)
			s.Options.Began()
			if running != nil && s.IsDiscovering {
				t.meter.note(running.Time.Needs())
			}
		},
		StoreFailed: func(err error) { r.storeFailure = err },
		End: func(during context.Context, fx *fixture.Fixture) (err error) {
			r.Complete, r.TimedOut, r.SecondHosts = true, hasTimedOut(fx), fx.SecondHosts()
			invariants = step.Invariants(during, fx)
			if s.IsDiscovering {
				t.meter.note(fx.Time.Needs())
				r.Took, r.NeverCalled = realtime.Since(began), fx.NeverCalled()
				r.Views = viewsIn(during, fx)
				r.Files, err = fx.Files.UnknownStores()
			}
			return err
		},
	})
	r.totalTime = realtime.Since(requested)
	if running != nil {
		r.refused = running.RefusedConnections()
		if s.IsDiscovering {
			r.latePorts = running.LatePorts()
		}
	} else if call, found := t.shared.WantedBySetup(built.System); found {
		r.refused = append(r.refused, call)
	}
	r.takeResult(result, s.Job)
	r.History.Invariants = invariants
	return r
}

// hasTimedOut reports whether a worker gave up waiting for a response that was withheld.
func hasTimedOut(fx *fixture.Fixture) bool {
	const longerThanTimeouts = 12 * time.Hour // but shorter than a run, at whose end all workers are killed
	return slices.ContainsFunc(fixture.Waits(fx), func(wait time.Duration) bool { return wait < longerThanTimeouts })
}

// takeResult copies the history and the completion state from a scenario's result into r.
func (r *Observation) takeResult(result report.Result, job plan.Job) {
	isDecided := func(e report.Entry) bool { return errors.Is(e.Err, ErrDecided) }
	if at := slices.IndexFunc(result.Entries, isDecided); at >= 0 {
		result.Entries, r.Complete = slices.Delete(result.Entries, at, at+1), true
	}
	r.History = result.History.WithKnownReads().Edit(func(op *history.Operation) {
		if job.Prepares(op.Worker) { // the requests of a prerequisite job do not belong to this job
			op.Sending = 0
		}
	})
	r.History.Steps = slices.DeleteFunc(r.History.Steps, func(s history.Step) bool { return s.Kind == probeKind })
	r.Problem, r.LackedMessages = r.problem(result)
	for _, entry := range result.Entries { // an interleaving may hold two operations; the last is the injection point
		if entry.Kind == report.Held {
			r.WasHeld, r.Held = true, result.History.Events()[entry.Event-1].ID
		}
	}
}

// problem explains why a run is inconclusive, or returns "". A worker that exits by itself is left to the oracle.
func (r *Observation) problem(result report.Result) (_ string, lackedMessages bool) {
	for _, op := range r.History.Operations {
		if op.Call != nil && op.Call.Violation != "" {
			return fmt.Sprintf("%s at %s: %s", op.Label(), op.Server, op.Call.Violation), false
		}
	}
	if len(r.refused) > 0 {
		return fmt.Sprintf("a worker called %s, which has no fake", r.refused[0]), false
	}
	for _, entry := range result.Entries {
		if entry.Kind == report.Inconclusive && (!entry.WorkerEnded || !r.Complete) {
			lackedMessages = errors.Is(entry.Err, step.ErrNoSuchMessages)
			return strings.Join(append([]string{entry.Text}, entry.Context...), "\n"), lackedMessages
		}
	}
	if !r.Complete {
		return cmp.Or(result.Skipped, "the run had no result"), false
	}
	return "", false
}

// tablesOf returns the tables that the setup created in the main database. hasAny is also true if they cannot be
// listed.
func tablesOf(ctx context.Context, fx *fixture.Fixture) (tables []string, hasAny bool) {
	names := yaml.Names(fx.System().Databases)
	if len(names) == 0 {
		return nil, false
	}
	database, canTell := fx.Stores.Get(text(names[0])).(store.Sampler)
	if !canTell {
		return nil, true
	}
	tables, err := database.Tables(ctx)
	for i, each := range tables {
		tables[i] = strings.TrimPrefix(each, "public.")
	}
	return tables, err != nil || len(tables) > 0
}

// viewsIn maps each view and function in the databases to the identifiers in its definition. It ignores errors, so two
// jobs that conflict only through an unreadable view may be reported as independent.
func viewsIn(ctx context.Context, fx *fixture.Fixture) map[string][]string {
	views := map[string][]string{}
	for _, each := range fx.System().Stores() {
		database, hasViews := fx.Stores.Get(text(each.Name)).(store.Definer)
		if !hasViews {
			continue
		}
		definitions, _ := database.Definitions(ctx)
		for name, sql := range definitions {
			views[name] = slices.Compact(slices.Sorted(slices.Values(history.NamesIn(sql))))
		}
	}
	return views
}

func text(value string) yaml.Text { return yaml.Text{Value: value} }
