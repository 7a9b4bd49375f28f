package retest

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"sync"

	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/try/baseline"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/inject"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/regression"
	"lostreply/harness/internal/try/runs"
	"lostreply/harness/internal/try/verdict"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
)

// session holds the baseline and fault runs that a group of saved tests shares.
type session struct {
	shared *prepare.Shared
	runner *runs.Runner
	// prepare records the baseline runs on its first call, and sets the fields below.
	prepare func() error
	// onBaseline is called at each stage of those runs.
	onBaseline func()
	options    config.Options
	system     *project.System
	jobs       []*job
	// saved lists all tests in the directory that could share this session, including those not selected to run.
	saved []*scenario.Scenario

	background sync.WaitGroup
}

func newSession(
	ctx context.Context, shared *prepare.Shared, tests []*scenario.Scenario, limiter *runner.Limiter,
) *session {
	s := &session{shared: shared, runner: runs.NewRunner(shared, limiter)}
	s.prepare = sync.OnceValue(func() error { return s.recordBaselines(ctx, tests) })
	return s
}

func (s *session) recordBaselines(ctx context.Context, tests []*scenario.Scenario) (err error) {
	if s.system, err = project.OpenForTest(tests[0]); err != nil {
		return project.NeedsInput{Reason: err}
	}
	if err := s.shared.GetImages(ctx, s.system.Loaded()); err != nil {
		return err
	}
	s.saved = sharingWith(tests[0], s.system.Dir.SavedTests(tests[0].System))
	s.options = optionsFor(s.system.Subject, tests)
	s.options.Stage = func(string) { s.onBaseline() }
	in := baseline.Input{
		Setting: config.NewSetting(s.options, s.system), Executor: s.runner, HadSlowSetup: s.shared.HadSlowSetup,
	}
	if s.shared.WhyRealClock(ctx) == "" {
		in.Setting.UseVirtualClock()
	}
	var learned []baseline.Job
	keep := func(jobs []baseline.Job) { learned = jobs }
	if err = baseline.Calibrate(ctx, in, keep); errors.Is(err, baseline.ErrHasIDs) {
		in.KnowsIDs = true
		err = baseline.Calibrate(ctx, in, keep)
	}
	if err != nil {
		return err
	}
	s.jobs = newJobs(learned, s.runner)
	return nil
}

// newJobs plans the calibrated jobs, and returns them without any fault run yet.
func newJobs(learned []baseline.Job, executor runs.Executor) (jobs []*job) {
	for i, pl := range baseline.Plans(learned) {
		learned[i].Setting.Job = pl.Job
		j := &job{
			setting: learned[i].Setting, plan: pl, executor: executor,
			input: inject.VerdictInput(learned[i], pl), started: map[string]func() error{},
		}
		j.input.Runs, j.accepted = map[string]verdict.Observation{}, j.input.Exceptions()
		jobs = append(jobs, j)
	}
	return jobs
}

// optionsFor returns the options for a silent try session restricted to the jobs that the tests need.
func optionsFor(subject project.Subject, tests []*scenario.Scenario) config.Options {
	silent := func(string) {}
	o := config.Options{
		Subject: subject, Scratch: rand.Text(), Began: realtime.Now, Log: silent, Stage: silent, WaitsFor: silent,
	}
	o.Folder = tests[0].System.Folder
	var needed []string
	for _, test := range tests {
		needed = append(append(needed, cmp.Or(test.Finding.Job, plan.Unnamed)), test.Finding.Needs...)
	}
	declared := subject.JobNames()
	// An undeclared job is initiated by Stripe, such as a renewal. Only the baseline runs reveal which job it follows,
	// so all jobs must run in that case.
	if !slices.ContainsFunc(needed, func(name string) bool { return !slices.Contains(declared, name) }) {
		o.Selected = slices.DeleteFunc(declared, func(name string) bool { return !slices.Contains(needed, name) })
		o.Skip = []string{planner.Stripe}
	}
	return o
}

func (s *session) close() {
	s.background.Wait()
	if len(s.jobs) > 0 { // keep the cache after a failed baseline, since the error refers to logs in it
		_ = runs.RemoveCaches(s.options.CacheKey()) // leftovers expire with the cache
	}
}

// job holds the plan of one job and the runs executed for it. It is safe for concurrent use.
type job struct {
	setting  config.Setting
	plan     *plan.Plan
	executor runs.Executor
	accepted []compare.Exception

	mutex   sync.Mutex
	input   verdict.Input
	cache   verdict.Cache
	started map[string]func() error // by run key; executes the run once, or waits for it
}

// evaluate executes the runs needed for one fault of a test, and returns its verdict.
//
// Each fault is evaluated in isolation, so a test's result depends neither on the order in which concurrent runs finish
// nor on the faults of other tests.
func (j *job) evaluate(ctx context.Context, test *scenario.Finding, p plan.Planned) (verdict.Verdict, error) {
	faults := []verdict.Fault{verdict.FaultOf(j.plan, p)}
	if test.OneInstance {
		faults[0].AllowsSecondServer = false
	}
	if p.Follows != "" {
		faults = append(faults, verdict.FaultOf(j.plan, j.plan.WithKey(p.Follows)))
	}
	for {
		v, next := j.decide(ctx, faults)
		if next == nil {
			return v, nil
		}
		if err := cmp.Or(ctx.Err(), next()); err != nil {
			return v, err
		}
	}
}

// decide returns the current verdict and a function that executes or awaits the next required run. The function is nil
// once the verdict is final.
func (j *job) decide(ctx context.Context, faults []verdict.Fault) (verdict.Verdict, func() error) {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	j.input.Faults = faults
	v := verdict.Decide(j.input, &j.cache)
	requests := slices.DeleteFunc(v.RunRequests(), verdict.RunRequest.OnlyConfirms)
	if len(requests) == 0 {
		return v, nil
	}
	w := requests[0]
	if j.started[w.Key] == nil {
		j.started[w.Key] = sync.OnceValue(func() error { return j.execute(ctx, w) })
	}
	return v, j.started[w.Key]
}

func (j *job) execute(ctx context.Context, w verdict.RunRequest) error {
	run, err := j.executor.Execute(ctx, runs.Task{Setting: j.setting, Plan: j.plan, Request: w})
	if err != nil {
		return err
	}
	j.mutex.Lock()
	defer j.mutex.Unlock()
	j.input.Runs[w.Key] = run
	return nil
}

// reproduces reports whether any fault of a saved test causes a finding of the class. The fault with the key seen does.
func (j *job) reproduces(ctx context.Context, test *scenario.Finding, class compare.Class, seen string) bool {
	faults := slices.DeleteFunc(j.plan.Applicable(), func(p plan.Planned) bool {
		return !regression.Selects(test, j.plan, p) || p.NeedsClock && j.setting.Date.IsZero()
	})
	if regression.Selects(test, j.plan, j.plan.WithKey(seen)) {
		return true
	}
	plan.FailedFirst(faults, []string{test.First + "\n"})
	hasClass := func(f verdict.Finding) bool {
		return slices.ContainsFunc(f.Run.Caused, func(h oracle.Anomaly) bool { return h.Class == class })
	}
	return slices.ContainsFunc(faults, func(p plan.Planned) bool {
		v, err := j.evaluate(ctx, test, p)
		return err == nil && slices.ContainsFunc(v.Findings(), hasClass)
	})
}
