package try

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"lostreply/harness/prepare"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario/yaml"

	"lostreply/harness"
	"lostreply/harness/check"
	"lostreply/harness/fixture"
	"lostreply/harness/history"
	"lostreply/harness/report"
	"lostreply/harness/route"
	"lostreply/harness/scenario"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/project"
	"lostreply/harness/try/verdict"
)

// runner makes the runs of one job. It knows no verdict.
type runner struct {
	options Options
	shared  *prepare.Shared
	system  *project.System
	job     plan.Job
	date    time.Time // at which runs start; zero if the clock is real

	git project.Changes
	// These serve all jobs. Locating has a mutex for each located run, by its file. For preloaded, see locatable.
	waits               *waits
	meter               *meter
	locating, preloaded *sync.Map

	saved      *saved
	isRepeat   bool          // it judges a saved try again
	mayRun     func() error  // is called before each run that is not saved, unless it is nil
	isLearning bool          // it makes the job's first runs without a fault, which may add stores, and are measured
	startCost  time.Duration // the CPU time in which the programs start
	// deadline bounds each step: see timeline.Timeline.WithDeadline. It is generous until the programs are measured.
	deadline time.Duration
}

// observation is what happened in one run. Its secrets are not concealed.
type observation struct {
	verdict.Observation
	refused      []route.RefusedConnection
	storeFailure error // see harness.Hooks.StoreFailed
	// These are known only for runs without a fault.
	added       map[string]int      // see judge.Experiments.Added
	took        time.Duration       // in real time, without the setup
	neverCalled []string            // see tell.Preview
	hasTables   bool                // see tablesOf
	tables      []string            // of the main database, as far as it can tell
	views       map[string][]string // see judge.Experiments
	files       []fixture.StoreFile // the embedded databases that the system lacks
}

// observed returns the observation of a run that has ended well.
func observed(h history.History) *observation {
	return &observation{Observation: verdict.Observation{History: h, Complete: true}}
}

// probe is a step with which try looks into a run. It is in no file, and in no history.
type probe func(ctx context.Context, fx *fixture.Fixture) error

const probeKind = "probe"

func (p probe) step() scenario.Step { return scenario.Step{Kind: probeKind, Action: &p} }

func (*probe) Doc() string         { return "" }
func (*probe) Plan(*scenario.Plan) {}

func (p *probe) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	return nil, (*p)(ctx, fx)
}

// errDecided lets a probe end a run whose outcome is known. That spares it the day. Its history lacks the stores' effects.
var errDecided = errors.New("the run has shown enough")

// endIfCrashed returns errDecided if one of some workers has ended with an error.
func endIfCrashed(fx *fixture.Fixture, matters func(history.Worker) bool) error {
	for _, each := range fx.Workers() {
		if w := each.Describe(false); w.Crashed() && matters(w) {
			return errDecided
		}
	}
	return nil
}

// maxNewCalls bounds how often a run is repeated because a program made a call for which there was no fake.
const maxNewCalls = 40

// run runs a scenario. A call for which there is no fake is refused, which no real service would do. So run then adds a
// fake, and starts over with a new scenario from build.
func (t *runner) run(
	ctx context.Context, build func(*scenario.System) (*scenario.Scenario, error),
) (*observation, error) {
	hasRepeated := false
	for range maxNewCalls {
		system := t.system.Loaded()
		s, err := build(system)
		if err != nil {
			return nil, fmt.Errorf("a generated scenario is invalid, which is a bug in lostreply: %w", err)
		}
		r := t.runOnce(ctx, s)
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		if r.storeFailure != nil {
			return nil, errors.New(t.system.Conceal(r.storeFailure.Error())) // a log may quote a query
		}
		if err := t.system.AddCalls(r.History, r.refused, r.hasTables, t.isLearning, t.say); err != nil {
			return nil, err
		}
		inDoubt, err := t.system.AddFiles(r.files)
		if err != nil || t.system.Loaded() == system && (!inDoubt || hasRepeated) {
			return r, err
		}
		hasRepeated = hasRepeated || inDoubt
	}
	return nil, project.NeedsInputf(
		"your worker makes more than %d different calls, which is too many for `try`",
		maxNewCalls,
	)
}

// runValue is run for a scenario that is in no file. The function change may be nil.
func (t *runner) runValue(
	ctx context.Context, write func(*plan.Script), change func(*scenario.Scenario),
) (*observation, error) {
	return t.run(ctx, func(system *scenario.System) (*scenario.Scenario, error) {
		s := t.scenarioOf(write)
		s.System, s.File = system, system.File
		if change != nil {
			change(s)
		}
		s.Prepare()
		return s, nil
	})
}

// errUnknownCall ends a run: from then on, the worker would only react to the refusal.
var errUnknownCall = errors.New("a worker made a call for which there is no fake")

func (t *runner) runOnce(ctx context.Context, s *scenario.Scenario) *observation {
	defer t.meter.awaitTurn()()
	return t.observe(ctx, s, func(ctx context.Context, s *scenario.Scenario, hooks harness.Hooks) report.Result {
		return harness.RunScenario(ctx, t.shared, s, hooks)
	})
}

// observe watches how execute runs a scenario.
func (t *runner) observe(
	ctx context.Context,
	s *scenario.Scenario,
	execute func(context.Context, *scenario.Scenario, harness.Hooks) report.Result,
) *observation {
	r := &observation{}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var running *fixture.Fixture
	var began time.Time
	watch := probe(func(during context.Context, fx *fixture.Fixture) error {
		if running = fx; t.options.Scenario == nil && t.isLearning {
			r.tables, r.hasTables = tablesOf(during, fx)
		}
		if t.isLearning {
			began = realtime.Now()
			t.watchLanguages(fx)
		}
		unknown, release := fx.UntilUnknownCall(ctx)
		context.AfterFunc(unknown, func() { stop(errUnknownCall); release() })
		return nil
	})
	s.Steps = append([]scenario.Step{watch.step()}, s.Steps...)
	atStep, end := t.waits.begin(t.options.HasSetup(), func(what string) { t.options.WaitsFor(t.system.Conceal(what)) })
	defer end()
	result := execute(ctx, s, harness.Hooks{KeepSecrets: true, KeepOutput: true, Step: func(next scenario.Step) {
		atStep(next)
		t.options.began()
		if running != nil && t.isLearning {
			t.meter.note(running.Time.Needs())
		}
	},
		StoreFailed: func(err error) { r.storeFailure = err },
		End: func(during context.Context, fx *fixture.Fixture) (err error) {
			const longerThanTimeouts = 12 * time.Hour // and shorter than the time until the run kills its workers
			r.Complete = true
			if t.isLearning {
				t.meter.note(fx.Time.Needs())
			}
			r.TimedOut = slices.ContainsFunc(
				fixture.Waits(fx),
				func(wait time.Duration) bool { return wait < longerThanTimeouts },
			)
			if t.isLearning {
				r.took, r.neverCalled = realtime.Since(began), fx.NeverCalled()
				r.views = viewsIn(during, fx)
				r.files, err = fx.Files.UnknownStores()
			}
			return err
		}})
	if at := slices.IndexFunc(
		result.Entries,
		func(e report.Entry) bool { return e.Text == errDecided.Error() },
	); at >= 0 {
		result.Entries, r.Complete = slices.Delete(result.Entries, at, at+1), true
	}
	r.History = result.History.WithKnownReads().Edit(func(op *history.Operation) {
		if t.job.Prepares(op.Worker) { // its requests are none of this job's
			op.Sending = 0
		}
	})
	r.History.Steps = slices.DeleteFunc(r.History.Steps, func(s history.Step) bool { return s.Kind == probeKind })
	if running != nil {
		r.refused = running.RefusedConnections()
	} else if call, found := t.shared.StoreWantedBySetup(s.System); found {
		r.refused = append(r.refused, call)
	}
	r.Problem = r.problem(result)
	for _, entry := range result.Entries { // if a meeting holds two, the last is its point
		if entry.Kind == report.Held {
			r.WasHeld, r.Held = true, result.History.Events()[entry.Event-1].ID
		}
	}
	r.FailsACheck = slices.ContainsFunc(
		result.Lines(),
		func(line check.Line) bool { return line.Verdict == check.Fail },
	)
	return r
}

// problem says why a run proves nothing; empty if it does. A worker that has ended by itself is for the judge.
func (r *observation) problem(result report.Result) string {
	for _, op := range r.History.Operations {
		if op.Call != nil && op.Call.Violation != "" {
			return fmt.Sprintf("%s at %s: %s", op.Label(), op.Server, op.Call.Violation)
		}
	}
	if len(r.refused) > 0 {
		return fmt.Sprintf("a worker called %s, which has no fake", r.refused[0])
	}
	for _, entry := range result.Entries {
		if entry.Kind == report.Inconclusive && (!entry.WorkerEnded || !r.Complete) {
			return strings.Join(append([]string{entry.Text}, entry.Context...), "\n")
		}
	}
	if !r.Complete {
		return cmp.Or(result.Skipped, "the run had no result")
	}
	return ""
}

// guessesIn returns the reads of a run whose replies a fake had to guess.
func (t *runner) guessesIn(h, baseline history.History) (guesses []verdict.Guess) {
	calls := slices.Concat(h.Where(plan.IsServiceChange).Operations, baseline.Where(plan.IsServiceChange).Operations)
	for _, read := range h.Operations {
		if read.Call == nil || read.Call.Kind != history.ReadCall || read.To == scenario.MailName ||
			t.options.Scenario != nil ||
			read.Call.Recalled ||
			t.system.AnswerTo(read.Command) != "" {
			continue
		}
		guess := verdict.Guess{
			Server: read.Server,
			Label:  t.system.Label(read),
			IsNew: !baseline.Any(func(op *history.Operation) bool {
				return op.To == read.To && plan.LabelOf(op) == plan.LabelOf(read)
			}),
		}
		for _, call := range calls {
			if call.Call != nil && call.To == read.To && project.IsAbout(read, call) {
				guess.About = append(guess.About, call.Names...)
			}
		}
		guesses = append(guesses, guess)
	}
	return guesses
}

// cut is a moment in a run.
type cut struct {
	events       int
	transactions map[string]int // the last one, by store
}

// probe returns the step that sets the moment.
func (c *cut) probe() scenario.Step {
	return probe(func(ctx context.Context, fx *fixture.Fixture) error {
		*c = cut{events: fx.Recorded(), transactions: map[string]int{}}
		for _, e := range slices.Concat(fx.History().Effects, fx.Stores.AllEffects(ctx)) {
			c.transactions[e.Place] = e.Transaction
		}
		return nil
	}).step()
}

// split returns the parts of a history before and after the moment. Files are known only at the end.
func (c *cut) split(h history.History) (before, after history.History) {
	part := func(first bool) history.History {
		p := h.Where(func(op *history.Operation) bool {
			return max(op.Request.Sequence, op.Reply.Sequence) <= c.events == first
		})
		p.Effects = slices.DeleteFunc(slices.Clone(h.Effects), func(e history.Effect) bool {
			return e.Transaction <= c.transactions[e.Place] != first
		})
		p.Workers = slices.DeleteFunc(slices.Clone(h.Workers), func(w history.Worker) bool {
			return w.After < c.events != first // each start has at least the event of its exit
		})
		return p
	}
	return part(true), part(false)
}

func sortedKeys[M ~map[string]V, V any](m M) []string { return slices.Sorted(maps.Keys(m)) }

// patience is how much virtual time may pass while a breakpoint waits. Longer waits of the baseline are pauses before
// it.
const patience = 5 * time.Minute

// scenarioOf returns a scenario with the steps that write adds, and a day for the workers to finish.
func (t *runner) scenarioOf(write func(*plan.Script)) *scenario.Scenario {
	s := &plan.Script{Job: t.job}
	if t.system.Loaded().Databases.Len() < 2 {
		s.Job.Database = ""
	}
	write(s)
	s.Settle()
	result := &scenario.Scenario{
		ID: text("tried"), Title: "what is left", Deadline: t.deadline, Patience: patience, Steps: s.Steps,
	}
	if t.job.IsSlow {
		result.Patience = plan.TrueMinutes
	}
	if t.options.Scenario != nil {
		result.Clock, result.Services = t.options.Scenario.ClockOf(), t.options.Scenario.Services
	}
	if result.Clock.Start.IsZero() {
		result.Clock.Start = t.date
	}
	return result
}

func text(value string) yaml.Text { return yaml.Text{Value: value} }
