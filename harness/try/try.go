// Package try finds out by itself what a worker does, and what goes wrong after a crash or a lost reply. For each
// finding it writes a scenario, which fails until the worker is fixed. Package verdict decides; this one makes
// the runs that it needs.
//
// Start reading at Run. Package plan says which faults there are, package project keeps system.yaml, and package tell
// writes the result. The rest is in these files:
//
//   - learn.go runs the experiments without a fault, and sound.go rejects a baseline that has failed. polls.go and
//     databases.go guess a job. later.go reaches another date. lab.go runs the experiments that the judge asks for
//   - stripe.go adds the jobs that Stripe does by itself
//   - inject.go makes the runs that the verdict wishes for, and tests.go writes the test of a finding
//   - warm.go lets programs live on from one fault to the next
//   - run.go makes one run, limits.go says how many at once and for how long, and waits.go says what it waits for
//   - saved.go keeps the runs, to judge them again
//   - points.go keeps the points of each job, and dry_run.go looks at a job before any fault
//   - locate.go makes the runs that show the lines of the programs
package try

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"lostreply/harness/prepare"
	"lostreply/harness/realtime"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/project"
	"lostreply/harness/try/tell"
	"lostreply/harness/try/verdict"
)

// Options say what to try, and how.
type Options struct {
	project.Spec
	tell.Output
	// MaxFaults limits the number of faults; 0 means no limit.
	MaxFaults int
	// Time limits how long new faults are begun, from the end of the setup; 0 means no limit.
	Time  time.Duration
	began func() time.Time // returns the time of its first call, which comes with the first step of the first run
	// Cold gives each fault programs of its own. Warm lets them live on even if they start quickly.
	Cold, Warm bool
	// Only and Skip select kinds of faults: see Kinds. Without Only, all but Skip are tried.
	Only, Skip []string
	// Parallel is how many runs are made at once; 0 to choose that from the cores and the memory.
	Parallel int
	// ListFaults makes Run name each fault before it tries them.
	ListFaults bool
	// Say is called with each thing that Run has found out about the worker, from any goroutine.
	Say func(text string) `json:"-"`
	// Found is called with each finding as soon as it is confirmed, from any goroutine. Later faults may add to it.
	Found func(tell.Finding) `json:"-"`
	// Stage is called when an experiment begins, and Progress before the first fault and after each run, with the number of
	// further runs that are due, such as the repeats of findings. WaitsFor is called
	// with what the oldest run waits for, whenever that changes. These two are called from any goroutine.
	Stage    func(name string)                `json:"-"`
	Progress func(done, planned, further int) `json:"-"`
	WaitsFor func(what string)                `json:"-"`
}

// startOfRuns is the time of day, in UTC, at which runs start. A worker that is down for a quarter of an hour comes
// back on another day. That shows a key that contains the hour or the date.
const startOfRuns = 23*time.Hour + 50*time.Minute

// Run tries a worker with each job. Its error is NeedsInput if the caller must supply more options.
func Run(ctx context.Context, shared *prepare.Shared, options Options) (result tell.Report, err error) {
	if err := options.checkKinds(); err != nil {
		return tell.Report{}, err
	}
	options.began = sync.OnceValue(realtime.Now)
	failedBefore := failedIn(options.Folder)
	system, folder, err := open(options, false)
	defer func() {
		if err != nil && folder != nil {
			folder.Restore()
		}
	}()
	if err == nil {
		err = shared.GetImages(ctx, system.Loaded())
	}
	if err != nil {
		return tell.Report{}, err
	}
	jobs, err := learnWithIDs(ctx, shared, system, options)
	if err == nil {
		err = system.KeepCallsOfFaults(jobs[0].wasPoint)
	}
	if err != nil {
		return tell.Report{}, err
	}
	removed, err := folder.RemoveStale(system.Loaded())
	if err != nil {
		return tell.Report{}, err
	}
	for _, file := range removed {
		options.Say("removed " + file + ", which needs a program, a job or a call that system.yaml no longer has")
	}
	for _, each := range jobs {
		each.saved.index.FailedBefore, each.saved.index.Count = failedBefore[each.job.Name], len(jobs)
		if err := each.saved.noteLessons(each); err != nil {
			return tell.Report{}, err
		}
	}
	return tryAll(ctx, jobs)
}

// learnt is a job whose experiments are over.
type learnt struct {
	*runner
	lessons lessons
}

// learnWithIDs makes the experiments of all jobs. If they show ids in paths, it makes them once more: each history must
// name the calls as system.yaml does.
func learnWithIDs(ctx context.Context, shared *prepare.Shared, system *project.System, options Options) ([]learnt, error) {
	jobs, err := learnAll(ctx, shared, system, options)
	guessed := system.Loaded()
	for _, each := range jobs {
		e := each.lessons.Experiments
		err = cmp.Or(err, system.LearnIDs(e.Baseline, e.Two, e.Later))
	}
	if err != nil || system.Loaded() == guessed {
		return jobs, err
	}
	options.Say("the experiments have shown an id in the path of a call, so they start over")
	return learnAll(ctx, shared, system, options)
}

// learnAll learns all jobs before any fault. So a mistake in the last shows soon, and each test is written for the whole system.
func learnAll(ctx context.Context, shared *prepare.Shared, system *project.System, options Options) (jobs []learnt, err error) {
	if err := removeSaved(options.Folder); err != nil {
		return nil, fmt.Errorf("make room for the histories: %w", err)
	}
	var earlier *lessons
	today := realtime.Now()
	all := map[string]learnt{}
	for _, name := range options.InOrder() {
		t, err := newRunner(ctx, shared, system, options, name, today)
		if err != nil {
			return nil, err
		}
		job := learnt{runner: t}
		if err = os.MkdirAll(t.saved.path, 0o700); err == nil {
			job.lessons, err = t.following(all[options.After[name]]).learn(ctx, earlier)
		}
		if err != nil {
			return nil, t.ofJob(err)
		}
		all[name], earlier = job, &job.lessons
	}
	for _, name := range options.JobNames() {
		jobs = append(jobs, all[name])
	}
	return withStripesJobs(ctx, jobs)
}

// following returns the learner of a job that follows another one. That is the zero value if it follows none.
func (t *runner) following(before learnt) *learner {
	if before.runner != nil {
		t.job.After = append(slices.Clone(before.job.After), before.job.Named())
	}
	return &learner{runner: t, before: before.lessons.Experiments.Baseline}
}

// plansOf returns the plan of each job, with its meetings.
func plansOf(jobs []learnt) (plans []*plan.Plan) {
	for _, t := range jobs {
		e := t.lessons.Experiments
		e.Known, e.Rivals = t.system.Knowledge(e.Baseline), nil
		plans = append(plans, plan.New(t.job, t.system.Loaded, e))
	}
	for i, pl := range plans {
		pl.Meet(slices.DeleteFunc(slices.Clone(plans), func(other *plan.Plan) bool {
			return slices.Index(plans, other) <= i && other.Job.Predecessor() != pl.Job.Name
		}))
	}
	return plans
}

func newRunner(ctx context.Context, shared *prepare.Shared, system *project.System, o Options, job string, today time.Time) (t *runner, err error) {
	t = &runner{options: o, shared: shared, system: system}
	if t.saved, err = savedAt(o.Folder, slices.Index(o.JobNames(), job)); err != nil {
		return nil, err
	}
	if t.job, err = o.JobNamed(job); err != nil {
		return nil, project.NeedsInput{Reason: err}
	}
	if t.setLimits(firstDeadline); shared.WhyRealClock(ctx) == "" {
		t.date = today.UTC().Truncate(24 * time.Hour).Add(startOfRuns)
	}
	return t, nil
}

// open returns the system that all jobs share. It returns the folder even with an error, if it has opened that.
func open(o Options, isRepeat bool) (*project.System, *project.Folder, error) {
	folder, err := project.OpenFolder(o.Folder, o.Scenario, o.Shards > 0, isRepeat)
	if err != nil {
		return nil, nil, project.NeedsInput{Reason: err}
	}
	if len(o.OpenAPI) > 0 && !isRepeat {
		o.Stage("reading " + strings.Join(o.OpenAPI, " and "))
	}
	system, err := project.NewSystem(o.Spec, folder, isRepeat)
	if err != nil {
		return nil, folder, project.NeedsInput{Reason: err}
	}
	return system, folder, nil
}

// tryAll tries the faults of each job, and saves their runs for Last.Judge.
func tryAll(ctx context.Context, jobs []learnt) (tell.Report, error) {
	var parts []tell.Part
	var accepted []string
	outlines, plans := jobs[0].readPoints(), plansOf(jobs)
	for i, t := range jobs {
		pl := plans[i]
		for _, other := range jobs { // a meeting has the programs of two jobs
			t.saved.index.Locatable = slices.Compact(slices.Sorted(slices.Values(slices.Concat(t.saved.index.Locatable, other.saved.index.Locatable))))
		}
		t.job = pl.Job
		if !t.isRepeat && outlines != nil { // in a project's first try, nothing has changed
			t.saved.index.Changed = pl.ChangedSince(outlines[t.job.Name], t.system.Conceal)
		}
		faults, remarks := t.chooseFaults(pl, t.lessons.Remarks)
		v, facts, err := t.inject(ctx, pl, t.factsOf(pl, faults, t.lessons.Doubts), t.options.shareOfTime(len(jobs)-i))
		if err != nil {
			return tell.Report{}, t.ofJob(err)
		}
		files, err := t.saveTests(pl, v)
		if err == nil {
			err = t.savePoints(pl, v)
		}
		if err != nil {
			return tell.Report{}, t.ofJob(err)
		}
		t.saved.noteVerdict(facts, v)
		t.saved.index.Untried = len(pl.Applicable()) - len(slices.DeleteFunc(v.Outcomes(), func(o verdict.Outcome) bool { return !o.Counts() }))
		parts, accepted = append(parts, t.options.Tell(v, pl, t.system, t.withTimeLimit(pl, remarks), files, t.locate(ctx, pl))), append(accepted, v.Accepted()...)
	}
	mistakes, notes, err := checkUse(jobs, parts, accepted)
	parts[0].Remark(jobs[0].system, mistakes, notes)
	result, writeErr := jobs[0].options.Publish(parts)
	jobs[0].saved.index.Questions = result.Questions
	for _, each := range jobs {
		err = errors.Join(err, each.saved.close())
	}
	return result, errors.Join(err, writeErr)
}

func (t *runner) say(format string, arguments ...any) {
	t.options.Say(t.job.Prefix(": ") + t.system.Conceal(fmt.Sprintf(format, arguments...)))
}

// checkUse finds each --answer that no run has used, and each role that matches nothing. Both are likely misspelt, and
// the verdict may then rest on something else than the user thinks.
func checkUse(jobs []learnt, parts []tell.Part, accepted []string) (mistakes, notes []string, _ error) {
	options, system, index := jobs[0].options, jobs[0].system, &jobs[0].saved.index
	isDone := options.Shards == 0 && len(jobs) >= options.Jobs.Len() && options.HasAllJobs() &&
		!slices.ContainsFunc(parts, func(p tell.Part) bool { return p.Report.Tried < p.Report.Planned })
	isLimited := slices.ContainsFunc(parts, func(p tell.Part) bool { return p.Report.BeyondLimit > 0 })
	last := &Last{}
	for _, each := range jobs {
		last.saved = append(last.saved, each.saved)
	}
	for _, name := range sortedKeys(options.Answers) {
		if !jobs[0].isRepeat && isDone && !system.HasUsed(name) {
			index.Unused = append(index.Unused, "--answer '"+name+"': no run has made this call. Write its method and its path "+
				"without the host; * stands for any text")
		}
	}
	mistakes = slices.Clone(index.Unused)
	unused, err := last.unused(index.Facts.Experiments.Known.Declared)
	for _, name := range unused {
		if isDone && !isLimited && len(options.Only)+len(options.Skip) == 0 {
			mistakes = append(mistakes, "the role of "+name+" in "+system.Folder.SystemFile()+": "+matchesNothing)
		} else if options.HasAllJobs() { // a fault that was left out may lead to it
			notes = append(notes, "the role of "+name+" matches nothing in the faults that were tried")
		}
	}
	var gone []string
	for _, each := range system.Loaded().Accept.Entries {
		if each.Value.After.Len() == 0 {
			notes = append(notes, system.Loaded().HowToRenew(each.Name))
		} else if !slices.Contains(accepted, each.Name) {
			gone = append(gone, each.Name)
		}
	}
	if len(gone) > 0 && isDone && !isLimited && len(options.Only)+len(options.Skip) == 0 {
		notes = append(notes, "gone, so remove from `accept` in "+system.Folder.SystemFile()+": "+strings.Join(gone, ", "))
	}
	return mistakes, notes, err
}

// ofJob says which job an error is about.
func (t *runner) ofJob(err error) error {
	if !errors.As(err, new(project.NeedsInput)) {
		return err
	}
	text := t.system.Conceal(err.Error() + t.system.LastAdvice)
	if t.job.Prefix("") != "" {
		text = fmt.Sprintf("job %s: %s", t.job.Name, strings.ReplaceAll(text, "--job '", "--job '"+t.job.Prefix(": ")))
	}
	return project.NeedsInput{Reason: errors.New(text)}
}
