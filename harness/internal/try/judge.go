package try

import (
	"context"

	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/try/baseline"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/inject"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/internal/try/runs"
	"lostreply/harness/internal/try/saved"
	"lostreply/harness/internal/try/verdict"
)

// Judge re-evaluates a saved session with the current roles. It executes only runs that are not cached,
// such as the confirmation run of a new finding.
func Judge(ctx context.Context, shared *prepare.Shared, last *saved.Session) (render.Report, error) {
	// Another version may have saved the session. An unknown kind in its --only would silently select no fault.
	if err := last.Options.CheckKinds(); err != nil {
		return render.Report{}, project.NeedsInputf("the last try session is from another version: run `try` again")
	}
	options, system, err := last.Open()
	if err != nil {
		return render.Report{}, err
	}
	if system.ServiceFilesChecksum() != last.Stamp().ServiceFiles {
		return render.Report{}, project.NeedsInputf("a service file has changed since the last session, " +
			"and only new runs can use it: run `try` again")
	}
	s := newSession(ctx, shared, system, options)
	s.last, s.setting.IsRejudging = last, true
	jobs, err := last.RestoreJobs(s.setting, s.runner)
	if err != nil {
		return render.Report{}, err
	}
	for i, job := range jobs {
		jobs[i].MayRun = baseline.Guard(ctx, s.runner, job)
	}
	return s.injectAll(ctx, func(_ context.Context, publish func([]baseline.Job)) error {
		publish(jobs)
		return nil
	})
}

// Replay re-evaluates a saved session with the current planner and oracle. It executes no runs, so it needs no sandbox.
type Replay struct {
	session *session
	jobs    []baseline.Job
}

// replayCores is the number of CPU cores that a replay's time estimates assume, so that its output is the same on every
// machine.
const replayCores = 2

// NewReplay prepares the replay of a saved session, using the current roles.
func NewReplay(last *saved.Session) (*Replay, error) {
	options, system, err := last.Open()
	if err != nil {
		return nil, err
	}
	options.Parallel, options.Log, options.Show = replayCores, func(string) {}, func(string) {}
	s := &session{
		setting: config.NewSetting(options, system),
		runner:  runs.NewRunner(nil, runner.NewLimiter(replayCores, replayCores)),
		last:    last,
	}
	s.setting.IsRejudging = true
	jobs, err := last.RestoreJobs(s.setting, s.runner)
	return &Replay{s, jobs}, err
}

// Plans returns the fault plan of each job. Jobs initiated by Stripe, such as a renewal, come last.
func (r *Replay) Plans() []*plan.Plan { return baseline.Plans(r.jobs) }

// DryRun returns what `try --dry-run` would report for the saved baseline runs.
func (r *Replay) DryRun() []render.Preview {
	own := len(r.session.setting.Options.JobNames())
	return previewJobs(r.jobs[:own], replayCores)
}

// Report evaluates the saved runs, writes the regression tests and the HTML report, and also returns each job's
// verdict. If a required run was not saved, the session is reported as interrupted.
func (r *Replay) Report(ctx context.Context) (_ render.Report, verdicts []verdict.Verdict, _ error) {
	results, err := inject.Replay(ctx, r.session.injectInput(), r.jobs)
	if err != nil {
		return render.Report{}, nil, err
	}
	for _, each := range results {
		verdicts = append(verdicts, each.Verdict)
	}
	report, err := r.session.report(results)
	return report, verdicts, err
}
