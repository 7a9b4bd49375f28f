package initialize

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/initialize/draft"
	"lostreply/harness/internal/initialize/project"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/runner/route"
	"lostreply/harness/internal/store"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// runSpec describes a run.
type runSpec struct {
	// steps returns the steps. It is called before each attempt.
	steps func() ([]scenario.Step, error)
	// notesPolls is scenario.Scenario.NotesPolls.
	notesPolls bool
}

// fixed returns a value for runSpec.steps.
func fixed(steps ...scenario.Step) func() ([]scenario.Step, error) {
	return func() ([]scenario.Step, error) { return steps, nil }
}

// run is what a scenario has shown. It may contain secrets.
type run struct {
	history.History
	// problem says why the run is unusable, or is empty. A worker that exits is no such problem.
	problem string
	// unfaked lists the addresses that have refused a connection, and for which there can be no fake.
	unfaked scenario.Places

	isComplete     bool
	hasTables      bool // false only if the main database is known to be empty
	refused        []route.RefusedConnection
	files          []fixture.StoreFile // embedded databases that the system lacks
	latePorts      map[string]uint16   // see fixture.Fixture.LatePorts
	storeFailure   error
	droppedBySetup []string // see prepare.Shared.DroppedBySetup

	// isInspected is true if the run has got far enough to have the results of these methods of fixture.Fixture.
	isInspected              bool
	secondHosts, neverCalled []string
}

const (
	// maxAttempts limits how often a run starts over because a program has made a call that had no fake yet.
	maxAttempts = 40
	// stepDeadline is generous, because nobody has timed the programs yet.
	stepDeadline = 15 * time.Minute
)

// run executes a scenario without a fault. A call without a fake is refused, which no real service would do, so run
// then adds a fake and starts over. It returns a NeedsInput error if there can be no useful fake.
func (s *session) run(ctx context.Context, stage string, spec runSpec) (*run, error) {
	var unfaked scenario.Places
	hasSeenFiles := false
	for range maxAttempts {
		steps, err := spec.steps()
		if err != nil {
			return nil, err
		}
		used := s.system.Loaded()
		r := s.runOnce(ctx, stage, s.scenarioOf(ctx, used, unfaked, spec), steps)
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		} else if r.storeFailure != nil {
			return nil, errors.New(s.system.Conceal(r.storeFailure.Error())) // a log may quote a query
		}
		more, err := s.system.AddCalls(r.History, r.refused, r.hasTables, s.logf)
		if err != nil {
			return nil, err
		}
		inDoubt, err := s.system.AddFiles(r.files)
		if err = cmp.Or(err, s.system.AwaitPorts(r.latePorts)); err != nil {
			return nil, err
		}
		isMoved, err := s.system.MoveSetupToRedis(r.droppedBySetup)
		if err != nil {
			return nil, err
		} else if isMoved {
			continue
		}
		more = items.Without(more, func(each scenario.Place) bool { return slices.Contains(unfaked, each) })
		unfaked = items.Without(append(unfaked, more...), r.isOpenedLate)
		if len(more) == 0 && (!inDoubt || hasSeenFiles) && !r.isOutdated(used, s.system.Loaded()) {
			s.system.ExemptSchemaNames(r.History)
			for _, name := range r.droppedBySetup {
				s.tell(prepare.DroppedNote(used, name))
			}
			r.unfaked = unfaked
			return r, nil
		}
		hasSeenFiles = hasSeenFiles || inDoubt
	}
	const format = "your worker makes more than %d different calls. Describe their service in a service file, " +
		"or with --openapi"
	return nil, project.NeedsInputf(format, maxAttempts)
}

// isOpenedLate reports whether an address has only refused a connection because its program was still starting.
func (r *run) isOpenedLate(address scenario.Place) bool {
	return address.IsLocal() && slices.Contains(slices.Collect(maps.Values(r.latePorts)), address.Port)
}

// isOutdated reports whether r would be different with the system as it is now. Concurrent runs change the system too,
// mostly in parts that r does not use.
func (r *run) isOutdated(used, now *scenario.System) bool {
	if used == now {
		return false
	}
	if len(r.refused)+len(r.files)+len(r.latePorts) > 0 {
		return true
	}
	return slices.ContainsFunc(used.Services.Entries, func(then yaml.Entry[scenario.Service]) bool {
		service, _ := yaml.Get(now.Services, then.Name)
		return len(r.Calls(then.Name)) > 0 && yaml.Print(yaml.Encode(service)) != yaml.Print(yaml.Encode(then.Value))
	})
}

// scenarioOf returns a scenario without steps, whose system also ignores the given addresses. Concurrent runs must
// still report them: that tells an address which the programs always try from one that a job needs.
func (s *session) scenarioOf(
	ctx context.Context, used *scenario.System, ignored scenario.Places, spec runSpec,
) *scenario.Scenario {
	system := *used
	system.Ignore = slices.Concat(system.Ignore, ignored)
	result := &scenario.Scenario{
		ID: text("init"), Title: "a run without a fault", System: &system, File: system.File,
		Deadline: stepDeadline, MaxWait: draft.SlowJobTime, NotesPolls: spec.notesPolls,
	}
	if s.executor.WhyRealClock(ctx) == "" { // with the date of the searches, they can use the cached setup
		result.Clock.Start = cmp.Or(system.Clock.Start, scenario.StartOfSearches)
	}
	return result
}

// errSeenEnough is returned by a probe to end a run early. The run counts as complete.
var errSeenEnough = errors.New("the run has shown enough")

func (s *session) runOnce(ctx context.Context, stage string, base *scenario.Scenario, steps []scenario.Step) *run {
	defer s.limiter.Acquire()()
	if stage != "" {
		s.Stage(stage)
	}
	r := s.executor.observe(ctx, base, steps)
	s.note(r.secondHosts...)
	if r.isInspected {
		s.mutex.Lock()
		defer s.mutex.Unlock()
		s.neverCalled = r.neverCalled
	}
	return r
}

func (r *run) problemOf(result report.Result) string {
	for _, op := range r.Operations {
		if op.Call != nil && op.Call.Violation != "" {
			return fmt.Sprintf("%s at %s: %s", op.Label(), op.Server, op.Call.Violation)
		}
	}
	if len(r.refused) > 0 {
		return fmt.Sprintf("a worker called %s, which has no fake", r.refused[0])
	}
	for _, entry := range result.Entries {
		isExpected := r.isComplete && (entry.WorkerEnded || errors.Is(entry.Err, errSeenEnough))
		if entry.Kind == report.Inconclusive && !isExpected {
			return strings.Join(append([]string{entry.Text}, entry.Context...), "\n")
		}
	}
	if !r.isComplete {
		return cmp.Or(result.Skipped, "the run had no result")
	}
	return ""
}

// hasTables reports whether the setup may have created tables in the main database.
func hasTables(ctx context.Context, fx *fixture.Fixture) bool {
	names := yaml.Names(fx.System().Databases)
	if len(names) == 0 {
		return false
	}
	database, canTell := fx.Stores.Get(text(names[0])).(store.Sampler)
	if !canTell {
		return true
	}
	tables, err := database.Tables(ctx)
	return err != nil || len(tables) > 0
}

// probe is a step that calls a function. It appears in no file and no history.
type probe func(ctx context.Context, fx *fixture.Fixture) error

const probeKind = "probe"

func probeStep(p probe) scenario.Step { return scenario.Step{Kind: probeKind, Action: &p} }

func (*probe) Traits() scenario.Traits { return 0 }

func (*probe) Plan(*scenario.Plan) {}

func (p *probe) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	return nil, (*p)(ctx, fx)
}

// before returns a probe that calls finish if p ends the run with errSeenEnough.
func (p *probe) before(finish probe) probe {
	return func(ctx context.Context, fx *fixture.Fixture) error {
		err := (*p)(ctx, fx)
		if errors.Is(err, errSeenEnough) {
			return cmp.Or(finish(ctx, fx), err)
		}
		return err
	}
}

// hasCrashed reports whether a worker for which matters is true has crashed.
func hasCrashed(fx *fixture.Fixture, matters func(history.Worker) bool) bool {
	return slices.ContainsFunc(fx.Workers(), func(each *fixture.Worker) bool {
		w := each.Describe(false)
		return w.Crashed() && matters(w)
	})
}

// cut is a moment in a run at which its history can be split.
type cut struct {
	events       int
	transactions map[string]int // the last one of each store and service
}

// step returns the step that sets c to the moment at which it executes.
func (c *cut) step() scenario.Step {
	return probeStep(func(ctx context.Context, fx *fixture.Fixture) error {
		*c = cut{events: fx.Recorded(), transactions: map[string]int{}}
		for _, e := range slices.Concat(fx.History().Effects, fx.Stores.AllEffects(ctx)) {
			c.transactions[e.Place] = e.Transaction
		}
		return nil
	})
}

// split returns the parts of h before and after the cut. File effects are detected only at the end of a run.
func (c *cut) split(h history.History) (before, after history.History) {
	part := func(first bool) history.History {
		p := h.Where(func(op *history.Operation) bool {
			isBefore := max(op.Request.Sequence, op.Reply.Sequence) <= c.events
			return isBefore == first
		})
		p.Effects = items.Filter(h.Effects, func(e history.Effect) bool {
			isBefore := e.Transaction <= c.transactions[e.Place]
			return isBefore == first
		})
		p.Workers = items.Filter(h.Workers, func(w history.Worker) bool {
			isBefore := w.After < c.events // every worker has at least one event, its exit
			return isBefore == first
		})
		return p
	}
	return part(true), part(false)
}
