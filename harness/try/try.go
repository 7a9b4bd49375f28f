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
//   - queue.go decides which run comes next, inject.go has each job's part of that, and progress.go tells how it goes
//   - tests.go writes the test of a finding
//   - warm.go lets programs live on from one fault to the next
//   - run.go makes one run, limits.go says how many at once and for how long, and waits.go says what it waits for
//   - saved.go keeps the runs, to judge them again. resume.go takes the experiments from there if nothing has changed
//   - recording.go carries such a try to another machine, and tells it there without a run
//   - points.go finds the points that have changed, and dry_run.go looks at a job before any fault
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

	"lostreply/harness/judge/core"
	"lostreply/harness/prepare"
	"lostreply/harness/propose"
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
	// All adds the faults that are unlikely to show something new: see plan.Extra.
	All bool
	// Base is the branch or commit that a pull request starts from; empty for the usual one.
	Base string
	// Fresh makes all experiments, although the last try has them.
	Fresh bool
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
	// Unfinished is called like Found, for work that is unfinished after a day. It has not had its 32 days yet.
	Unfinished func(tell.Finding) `json:"-"`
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
func Run(ctx context.Context, shared *prepare.Shared, options Options) (tell.Report, error) {
	if err := options.checkKinds(); err != nil {
		return tell.Report{}, err
	}
	options.began = sync.OnceValue(realtime.Now)
	last, _ := LastIn(options.Folder) // there may be none
	result, err := run(ctx, shared, options, last)
	if errors.Is(err, errDiffers) {
		options.Say(errDiffers.Error())
		options.Fresh = true
		return run(ctx, shared, options, last)
	}
	return result, err
}

// run is Run with the last try, or nil.
func run(ctx context.Context, shared *prepare.Shared, options Options, last *Last) (result tell.Report, err error) {
	earlier, earlierSum := systemIn(options.Folder)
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
	s := newSession(ctx, shared, system, options)
	s.last, s.stamp = last, stamp{
		Project:  shared.StampOf(ctx, system.Loaded()),
		Commands: commandsOf(options, realtime.Now()),
	}
	if s.git, err = folder.ChangesSince(ctx, options.Base); err != nil {
		return tell.Report{}, err
	}
	if count := len(s.git.Files); count > 0 && s.hasTriedBefore() {
		options.Say(
			fmt.Sprintf(
				"git shows a change in %d %s since %s",
				count,
				map[bool]string{true: "file", false: "files"}[count == 1],
				s.git.Base,
			),
		)
	}
	if !options.Fresh && earlier != nil && options.Scenario == nil && last != nil &&
		last.stamp().System == earlierSum &&
		last.stamp().Commands == s.stamp.Commands &&
		shared.Holds(ctx, last.stamp().Project, system.Loaded()) {
		if err := system.Resume(earlier, last.saved[0].index.Answered); err != nil {
			return tell.Report{}, err
		}
		learn, err := s.resume(last)
		if err != nil {
			return tell.Report{}, errDiffers // the cache is damaged
		}
		return s.tryAll(ctx, learn)
	}
	if result, err = s.tryAll(ctx, s.learn); errors.Is(err, errHasIDs) {
		options.Say(errHasIDs.Error())
		s.knowsIDs = true
		return s.tryAll(ctx, s.learn)
	}
	return result, err
}

// session is one try.
type session struct {
	runner         // that of each job is a copy of it
	last     *Last // the try before it, or nil
	stamp    stamp
	knowsIDs bool // it has started over for errHasIDs
}

func newSession(ctx context.Context, shared *prepare.Shared, system *project.System, o Options) *session {
	s := &session{runner: newRunner(system, o)}
	s.shared = shared
	if shared.WhyRealClock(ctx) == "" {
		s.date = realtime.Now().UTC().Truncate(24 * time.Hour).Add(startOfRuns)
	}
	return s
}

func newRunner(system *project.System, o Options) runner {
	return runner{
		options: o, system: system, deadline: firstDeadline,
		waits: &waits{}, meter: newMeter(o.Parallel), locating: &sync.Map{}, preloaded: &sync.Map{},
	}
}

// runnerFor returns the runner that learns a job.
func (s *session) runnerFor(job string) (t *runner, err error) {
	t = new(s.runner)
	t.isLearning = true
	if t.job, err = s.options.JobNamed(job); err != nil {
		return nil, project.NeedsInput{Reason: err}
	}
	return t, nil
}

// giveFolder gives the runner of the nth job, from 0, the place for its runs.
func (s *session) giveFolder(t *runner, nth int) (err error) {
	if t.saved, err = savedAt(s.options.Folder, nth); err != nil {
		return err
	}
	for i := 0; s.last != nil && i < len(s.last.saved); i++ {
		if old := s.last.saved[i].index; old.Job.Name == t.job.Name {
			t.saved.index.FailedBefore = old.Failed
		}
	}
	return os.MkdirAll(t.saved.path, 0o700)
}

// learnt is a job with what its experiments have shown so far.
type learnt struct {
	*runner
	lessons lessons
	stage   stage
}

// stage says how far the experiments of a job are.
type stage int

const (
	hasBaseline stage = iota
	experimenting
	complete
)

// handedOver returns copies of jobs for the queue, which uses them while the experiments go on.
func handedOver(jobs []learnt) (copies []learnt) {
	for _, job := range jobs {
		job.runner = new(*job.runner)
		job.isLearning = false
		remarks := &job.lessons.Remarks
		remarks.Notes, remarks.NotTested, job.lessons.Doubts = slices.Clip(
			remarks.Notes,
		), slices.Clip(
			remarks.NotTested,
		), slices.Clip(
			job.lessons.Doubts,
		)
		copies = append(copies, job)
	}
	return copies
}

// errHasIDs makes a try start over: each history must name the calls as system.yaml does.
var errHasIDs = errors.New("the experiments have shown an id in the path of a call, so they start over")

// learn makes the experiments of all jobs. The baselines come first, so a mistake in the last job shows soon.
func (s *session) learn(ctx context.Context, publish func([]learnt)) error {
	if err := removeSaved(s.options.Folder); err != nil {
		return err
	}
	var earlier *lessons
	all, learners := map[string]learnt{}, map[string]*learner{}
	for _, name := range s.options.InOrder() {
		t, err := s.runnerFor(name)
		if err != nil {
			return err
		}
		job := learnt{runner: t}
		learners[name] = t.following(all[s.options.After[name]])
		if job.lessons, err = learners[name].begin(ctx, earlier); err != nil {
			return t.ofJob(err)
		}
		all[name], earlier = job, &job.lessons
	}
	var jobs []learnt
	for i, name := range s.options.JobNames() {
		if err := s.giveFolder(all[name].runner, i); err != nil {
			return err
		}
		jobs = append(jobs, all[name])
	}
	if err := s.system.KeepCallsOfFaults(s.wasPoint); err != nil {
		return err
	}
	hasIDs := false
	for i, name := range s.options.JobNames() {
		job := &jobs[i]
		job.stage = experimenting
		known, finished := handedOver(jobs), make(chan error)
		go func() { finished <- learners[name].finish(ctx, &job.lessons) }()
		if !hasIDs {
			publish(known)
		}
		if err := <-finished; err != nil {
			return job.ofJob(err)
		}
		job.stage = complete
		if err := s.learnIDs(*job); errors.Is(err, errHasIDs) { // the other jobs may have some too
			hasIDs = true
		} else if err != nil {
			return err
		}
	}
	if hasIDs {
		return errHasIDs
	}
	own := len(jobs)
	jobs, err := s.learnStripesJobs(ctx, jobs, publish)
	if err != nil {
		return err
	}
	if err := s.learnIDs(jobs[own:]...); err != nil {
		return err
	}
	publish(handedOver(jobs))
	return nil
}

// learnIDs returns errHasIDs if the experiments of some jobs show ids in paths. A try starts over only once.
func (s *session) learnIDs(jobs ...learnt) (result error) {
	for i := 0; i < len(jobs) && !s.knowsIDs; i++ {
		e := jobs[i].lessons.Experiments
		if found, err := s.system.LearnIDs(e.Baseline, e.Two, e.Later); err != nil {
			return err
		} else if found {
			result = errHasIDs
		}
	}
	return result
}

// following returns the learner of a job that follows another one. That is the zero value if it follows none.
func (t *runner) following(before learnt) *learner {
	if before.runner != nil {
		t.job.After = append(slices.Clone(before.job.After), before.job.Named())
	}
	return &learner{runner: t, before: before.lessons.Experiments.Baseline}
}

// plansOf returns the plan of each job. Those that have all their experiments meet each other.
func plansOf(jobs []learnt) (plans []*plan.Plan) {
	var meeting []*plan.Plan
	guesses := guessesOf(jobs)
	for i, t := range jobs {
		e := t.lessons.Experiments
		if e.Known, e.Rivals = t.system.Knowledge(e.Baseline), nil; t.stage != complete {
			e.Later = e.Baseline // that may only change the order of the faults
		}
		e.OtherGuesses = propose.Join(slices.Concat(guesses[:i], guesses[i+1:])...)
		if plans = append(plans, plan.New(t.job, t.system.Loaded, e)); t.stage == complete {
			meeting = append(meeting, plans[len(plans)-1])
		}
	}
	for i, pl := range meeting {
		pl.After(meeting[:i])
		pl.Meet(slices.DeleteFunc(slices.Clone(meeting), func(other *plan.Plan) bool {
			return slices.Index(meeting, other) <= i && other.Job.Predecessor() != pl.Job.Name
		}))
	}
	return plans
}

// guessesOf returns what matters to each job. That is not known until it has all its experiments.
func guessesOf(jobs []learnt) []propose.Guesses {
	all := make([]propose.Guesses, len(jobs))
	for i, t := range jobs {
		if s := t.lessons.Experiments.Samples; t.stage == complete && len(jobs) > 1 {
			s.Known = t.system.Knowledge(s.Baseline)
			all[i] = propose.Guess(core.Learn(s))
		}
	}
	return all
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

// tryAll tries the faults of all jobs, and saves their runs for Last.Judge.
func (s *session) tryAll(ctx context.Context, learn learning) (tell.Report, error) {
	q := &queue{options: s.options}
	if err := q.run(ctx, learn); err != nil {
		return tell.Report{}, err
	}
	return s.report(q)
}

// report words the verdict on the runs of a queue, and writes the files of the try.
func (s *session) report(q *queue) (tell.Report, error) {
	trials := slices.DeleteFunc(slices.Clone(q.trials), func(j *trial) bool { return j.stage != complete })
	first := trials[0]
	if !s.isRepeat && !first.isCutShort {
		removed, err := s.system.Folder.RemoveStale(s.system.Loaded())
		if err != nil {
			return tell.Report{}, err
		}
		for _, file := range removed {
			s.options.Say("removed " + file + ", which needs a program, a job or a call that system.yaml no longer has")
		}
	}
	var parts []tell.Part
	enough := q.enoughTime()
	for _, j := range trials {
		j.remarks.Positions = q.positionsOf(j)
		part, err := j.conclude(enough)
		if err != nil {
			return tell.Report{}, j.ofJob(err)
		}
		parts, j.saved.index.Count = append(parts, part), len(trials)
	}
	err := checkUse(trials, parts)
	result, writeErr := s.options.Publish(parts)
	index := &first.saved.index
	index.Questions, index.Locatable, index.Includes = result.Questions, s.locatable(), map[string][]string{}
	for _, f := range result.Findings {
		index.Includes[f.Name] = f.Includes
	}
	if !s.isRepeat && s.options.Scenario == nil && !first.isCutShort {
		err = errors.Join(err, s.system.Folder.KeepOrder())
		_, s.stamp.System = systemIn(s.options.Folder)
		index.Stamp = s.stamp
		index.Stamp.Ended = realtime.Now()
		index.Answered = slices.DeleteFunc(
			sortedKeys(s.options.Answers),
			func(key string) bool { return !s.system.HasUsed(key) },
		)
	}
	for _, each := range trials {
		err = errors.Join(err, each.saved.close())
	}
	return result, errors.Join(err, writeErr)
}

// conclude writes the job's files, and words its verdict. Enough is the --time that its changes would have needed.
func (j *trial) conclude(enough time.Duration) (tell.Part, error) {
	if !j.isRepeat { // otherwise it has them already
		j.facts.Doubts = slices.Concat(j.facts.Doubts, j.doubtAboutChanges(enough))
	}
	if j.isCutShort {
		j.facts.Doubts = append(j.facts.Doubts, "the other jobs: the try was interrupted before their experiments")
	}
	j.verdict = verdict.Decide(j.facts, j.cache)
	files, err := j.saveTests()
	if err == nil {
		err = cmp.Or(j.savePoints(), j.saved.note(j))
	}
	if err != nil {
		return tell.Part{}, err
	}
	return j.options.Tell(j.verdict, j.plan, j.system, j.withTimeLimit(), files, j.lines), nil
}

func (t *runner) say(format string, arguments ...any) {
	t.options.Say(t.job.Prefix(": ") + t.system.Conceal(fmt.Sprintf(format, arguments...)))
}

// checkUse finds each --answer that no run has used, and each role that matches nothing. Both are likely misspelt, and
// the verdict may then rest on something else than the user thinks. It adds that to the first part, with the accepted findings that are gone.
func checkUse(jobs []*trial, parts []tell.Part) error {
	var mistakes, notes, accepted []string
	options, system, index := jobs[0].options, jobs[0].system, &jobs[0].saved.index
	isDone := options.Shards == 0 && !jobs[0].isCutShort && len(jobs) >= options.Jobs.Len() && options.HasAllJobs() &&
		!slices.ContainsFunc(parts, func(p tell.Part) bool { return p.Report.Tried < p.Report.Planned })
	isLimited := slices.ContainsFunc(parts, func(p tell.Part) bool { return p.Report.BeyondLimit > 0 })
	last := &Last{}
	for _, each := range jobs {
		last.saved, accepted = append(last.saved, each.saved), append(accepted, each.verdict.Accepted()...)
	}
	for _, name := range sortedKeys(options.Answers) {
		if !jobs[0].isRepeat && isDone && !system.HasUsed(name) {
			index.Unused = append(
				index.Unused,
				"--answer '"+name+"': no run has made this call. Write its method and its path "+
					"without the host; * stands for any text",
			)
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
		notes = append(
			notes,
			"gone, so remove from `accept` in "+system.Folder.SystemFile()+": "+strings.Join(gone, ", "),
		)
		parts[0].Report.Gone = gone
	}
	parts[0].Remark(system, mistakes, notes)
	return err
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
