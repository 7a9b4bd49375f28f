package try

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"lostreply/harness"
	"lostreply/harness/fixture"
	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/report"
	"lostreply/harness/scenario"
	"lostreply/harness/step"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/verdict"
)

// This file makes warm runs. Whether one counts is for the verdict: see verdict/warm.go.

const (
	// batchSize limits the faults that the same programs get, and so those that run again if the programs turn out to have changed.
	batchSize = 40
	// Warm runs pay if a start takes this much CPU time, and each batch gets this many faults. It costs a start and a control run.
	slowStart    = 750 * time.Millisecond
	fewestFaults = 5
)

// batch is one start of the programs, with the faults that they get.
type batch struct {
	name   string
	isBusy bool
	// While it is busy, only its run may use these.
	programs *harness.Warm // nil before its first run, and after its last
	system   *scenario.System
	faults   int
	isOver   bool
	// jobs is the most that one of its runs has had, and seen is how many all its programs have had in the last run.
	// That is 0 if one has ended then.
	jobs, seen int
	failure    error // why its programs could not start or go back
}

// batches decides which runs of a job are warm, by one plan.
type batches struct {
	*runner
	plan   *plan.Plan
	plans  []*plan.Plan            // of all jobs
	faults map[string]plan.Planned // that may run warm, by their keys
	most   int                     // batches at once
	*pool
}

// pool has the batches of a job, which outlive its plans. One goroutine uses it.
type pool struct {
	all          []*batch
	events       eventsOf // is set once
	warm, redone int
	hasGivenUp   bool
}

func (t *runner) batchesFor(pl *plan.Plan, plans []*plan.Plan, faults []verdict.Fault, old *pool) batches {
	b := batches{runner: t, plan: pl, plans: plans, faults: map[string]plan.Planned{}, pool: old}
	if t.options.Cold || t.isRepeat || t.date.IsZero() || t.startCost < slowStart && !t.options.Warm || b.hasGivenUp {
		return b
	}
	if why := pl.WhyCold(); why != "" {
		t.say("each fault gets a new start, as %s", why)
		b.hasGivenUp = true
		return b
	}
	if b.events == nil {
		for _, each := range plans {
			b.events = append(b.events, each.EventNames()...)
		}
	}
	for _, f := range faults {
		if p := pl.WithKey(f.Key); p.MayRunWarm() && slices.Contains(b.events, p.Event) {
			b.faults[f.Key] = p
		}
	}
	if b.most = len(b.faults) / fewestFaults; t.options.Warm {
		b.most = max(1, b.most)
	}
	return b
}

// alive counts the batches whose programs run.
func (p *pool) alive() int {
	return len(slices.DeleteFunc(slices.Clone(p.all), func(each *batch) bool { return !each.isBusy && each.isOver }))
}

func (b batches) takes(w verdict.Wish) bool {
	if w.Experiment != nil { // it is not worth a batch of its own
		return b.most > 0 && !b.hasGivenUp && !w.IsRedone && mayRunWarm(b.plan, *w.Experiment) &&
			slices.ContainsFunc(b.all, b.isOpen)
	}
	_, isListed := b.faults[w.Key]
	return isListed && b.most > 0 && !b.hasGivenUp
}

// isOpen reports whether a batch may get a further run, now or when it is no longer busy.
func (b batches) isOpen(each *batch) bool {
	return each.isBusy || !each.isOver && each.faults < batchSize && each.system == b.system.Loaded()
}

// assign returns the batch for one of some wishes, and marks it as busy. It returns nil for a cold run, and false if the
// wish must wait. Share limits the open batches.
func (b batches) assign(w verdict.Wish, waiting []verdict.Wish, share int) (_ *batch, mayBegin bool) {
	at := slices.IndexFunc(b.all, func(each *batch) bool { return each.name == w.Control })
	switch {
	case at >= 0 && (b.all[at].isBusy || b.isOpen(b.all[at]) && slices.ContainsFunc(waiting, b.takes)):
		return nil, false
	case at >= 0:
	case !b.takes(w):
		if w.IsRedone {
			b.redone++
		}
		return nil, true
	default:
		at = slices.IndexFunc(b.all, func(each *batch) bool { return !each.isBusy && b.isOpen(each) })
		if closed := len(
			slices.DeleteFunc(slices.Clone(b.all), b.isOpen),
		); at < 0 &&
			(len(b.all)-closed >= min(b.most, share) || w.Experiment != nil) {
			return nil, false
		}
		if b.warm++; at < 0 {
			at, b.all = len(b.all), append(b.all, &batch{name: fmt.Sprint(len(b.all) + 1)})
		}
	}
	b.all[at].isBusy = true
	return b.all[at], true
}

// release frees a batch after a run. It gives warm runs up if they fail, or if most of them have to be made again.
func (b batches) release(done *batch) {
	done.isBusy = false
	switch {
	case b.hasGivenUp:
	case done.failure != nil:
		b.say("from now on each fault gets a new start: %v", done.failure)
		b.hasGivenUp = true
	case b.redone >= fewestFaults && 2*b.redone > b.warm:
		b.say("from now on each fault gets a new start: your programs do the same job otherwise the second time")
		b.hasGivenUp = true
	}
}

func (b batches) close(ctx context.Context) (err error) {
	for _, each := range b.all {
		err = errors.Join(err, each.end(ctx))
	}
	return err
}

func (b *batch) end(ctx context.Context) (err error) {
	if b.isOver = true; b.programs != nil {
		err, b.programs = b.programs.Close(ctx), nil
	}
	return err
}

// run makes a warm run: a fault, an experiment, or the control run that ends a batch. If that fails, the observation has a problem.
func (b batches) run(ctx context.Context, in *batch, w verdict.Wish) (r verdict.Observation, err error) {
	defer b.meter.awaitTurn()()
	if in.system == nil {
		b.start(ctx, in)
	}
	switch {
	case w.Control != "":
		r = b.control(ctx, in)
	case w.Experiment != nil:
		r = b.runSteps(ctx, in, max(1, len(w.Experiment.Jobs)), stepsOf(b.plan, *w.Experiment))
		r.Control = new(b.control(ctx, in))
	default:
		p, jobs := b.faults[w.Key], 1
		if p.Test == judge.Race || p.Test == judge.NextJob {
			jobs = 2
		}
		r = b.runSteps(ctx, in, jobs, func(s *plan.Script) { p.Write(s, string(p.Phase)) })
		in.faults++
	}
	if ctx.Err() != nil {
		in.failure = nil
		return verdict.Observation{}, context.Cause(ctx)
	}
	if w.Control == "" && b.system.Loaded() != in.system {
		r.Problem = errUnknownCall.Error()
	}
	if in.failure != nil || w.Control != "" {
		err = in.end(ctx)
	}
	return r, err
}

// control gives the jobs without a fault to programs that have all had them before. Only those can show that they remember one.
func (b batches) control(ctx context.Context, in *batch) verdict.Observation {
	jobs := func(s *plan.Script) { s.Open([]int{1, 2}[:in.jobs]...) }
	if in.seen < in.jobs {
		b.runSteps(ctx, in, in.jobs, jobs)
	}
	r := b.runSteps(ctx, in, in.jobs, jobs)
	r.HasTwoJobs = in.jobs == 2
	return r
}

func (b batches) start(ctx context.Context, in *batch) {
	in.system = b.system.Loaded()
	steps := 1 // that of the events
	start := b.prepared(in, func(s *plan.Script) {
		s.StartWorkers()
		s.Add("wait", &step.Wait{Rest: true, Quiet: plan.Moment})
		steps += len(s.Steps)
		b.plan.AddAllJobs(s, b.plans)
	})
	start.Steps = start.Steps[:steps]
	in.programs, in.failure = harness.StartWarm(ctx, b.shared, start)
}

func (b batches) prepared(in *batch, write func(*plan.Script)) *scenario.Scenario {
	s := b.scenarioOf(write)
	s.System, s.File, s.Steps = in.system, in.system.File, append(
		[]scenario.Step{{Kind: probeKind, Action: b.events}},
		s.Steps...)
	s.Prepare()
	return s
}

func (b batches) runSteps(ctx context.Context, in *batch, jobs int, write func(*plan.Script)) verdict.Observation {
	r := &observation{}
	if in.failure == nil {
		r = b.observe(
			ctx,
			b.prepared(in, write),
			func(ctx context.Context, s *scenario.Scenario, hooks harness.Hooks) (result report.Result) {
				result, in.failure = in.programs.Run(ctx, s, hooks)
				return result
			},
		)
	}
	if in.failure != nil {
		r.Problem = in.failure.Error()
	} else if ctx.Err() == nil && b.system.AddCalls(r.History, r.refused, false, false, b.say) != nil {
		r.Problem = errUnknownCall.Error()
	}
	in.jobs, in.seen = max(in.jobs, jobs), jobs
	if slices.ContainsFunc(
		r.History.Workers,
		func(w history.Worker) bool { return !w.StillRunning() && !slices.Contains(b.job.Senders, w.Program) },
	) ||
		r.History.Any(
			func(op *history.Operation) bool { return op.Fault == "blackhole" },
		) { // a program that may hang is replaced
		in.seen = 0
	}
	r.Batch, r.Guesses = in.name, b.guessesIn(r.History, b.plan.Baseline())
	return r.Observation
}

// eventsOf is a step that only tells the plan some events. A worker names only those that its scenario uses, and a
// warm one outlives that.
type eventsOf []string

func (eventsOf) Doc() string { return "" }

func (names eventsOf) Plan(p *scenario.Plan) {
	for _, each := range names {
		p.ValidateEvent(text(each))
	}
}

func (eventsOf) Do(context.Context, *fixture.Fixture) ([]report.Entry, error) { return nil, nil }
