// Package initialize implements `lostreply init`. It runs an application without faults, finds out which stores and
// services it uses, and writes system.yaml and the first searching scenarios. Start reading at [Run].
//
//   - run.go executes one scenario, and repeats it until the system lacks nothing that it uses
//   - idle.go observes the programs without a job, and guess.go infers a job from what they poll
//   - job.go finds out how to submit each job, and work.go tells its work from background activity
//   - validate.go, payments.go and failure_states.go explain why a run without a fault is unusable
//
// Package project has the description of the system, and package draft writes the scenarios.
package initialize

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/history"
	"lostreply/harness/internal/initialize/draft"
	"lostreply/harness/internal/initialize/project"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Options configure [Run].
type Options struct {
	// Dir is the directory of system.yaml and the scenarios.
	Dir   *project.Dir
	Flags project.Flags
	// Log receives messages for the user, and Stage the name of each run that begins. Both are called from any
	// goroutine.
	Log, Stage func(string)
}

// Result lists the paths of the files that [Run] has written, and of those that existed.
type Result struct {
	Written, Kept []string
	// Unchecked lists the written scenarios that have no check yet.
	Unchecked []string
	// Notes say what the drafts leave out, and what the user may want to add to system.yaml.
	Notes []string
}

// session is the state of one call of [Run].
type session struct {
	Options
	system  *project.System
	shared  *prepare.Shared
	limiter *runner.Limiter

	ports portsByProgram // on which the programs listen after their start
	// idle is set before isIdleKnown is closed.
	idle        idleRun
	isIdleKnown chan struct{}

	mutex       sync.Mutex
	notes       []string
	neverCalled []string // see fixture.Fixture.NeverCalled
}

// Run writes system.yaml and the drafts, and keeps every file that exists. It returns a project.NeedsInput error, and
// writes neither, if a job fails or if an existing system.yaml lacks what the drafts need.
func Run(ctx context.Context, shared *prepare.Shared, options Options) (Result, error) {
	if files := options.Flags.OpenAPI; len(files) > 0 {
		options.Stage("reading " + strings.Join(files, " and "))
	}
	system, err := project.Open(options.Dir, options.Flags)
	if err != nil {
		return Result{}, project.NeedsInput{Reason: err}
	}
	if err := shared.GetImages(ctx, system.Loaded()); err != nil {
		return Result{}, err
	}
	removeIfEmpty, err := options.Dir.Create() // the programs' paths are relative to it
	if err != nil {
		return Result{}, project.NeedsInput{Reason: err}
	}
	defer removeIfEmpty()
	defer system.WriteServiceStubs(options.Log) // a job may have failed for lack of a real response
	s := &session{
		Options: options, system: system, shared: shared, limiter: runner.NewLimiter(0, runtime.GOMAXPROCS(0)),
		isIdleKnown: make(chan struct{}),
	}
	jobs, err := s.observe(ctx)
	var drafts []draft.Draft
	if err == nil {
		drafts, err = s.draft(ctx, jobs)
	}
	if errors.As(err, new(project.NeedsInput)) {
		return Result{}, project.NeedsInputf("%s", system.Conceal(err.Error()+system.Advice()))
	} else if err != nil {
		return Result{}, err
	}
	return s.write(drafts)
}

// observe starts the programs once, and then runs them without a job and with each job. These runs are concurrent, so
// that a mistyped job need not wait for the idle run, which takes two starts and two virtual days.
func (s *session) observe(ctx context.Context) ([]draft.Job, error) {
	if err := s.observeStart(ctx); err != nil {
		return nil, err
	}
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return s.observeIdle(ctx) })
	names := yaml.Names(s.system.Jobs)
	if len(names) == 0 {
		names = []string{scenario.UnnamedJob}
	}
	jobs, isKnown := make([]draft.Job, len(names)), make([]chan struct{}, len(names))
	for i, name := range names {
		isKnown[i] = make(chan struct{})
		definition, _ := yaml.Get(s.system.Jobs, name)
		group.Go(func() (err error) {
			job := s.newJob(name, definition)
			if before := slices.Index(names, definition.After.Value); before >= 0 {
				if err := await(ctx, isKnown[before]); err != nil {
					return err
				}
				job.After = append(slices.Clone(jobs[before].After), jobs[before])
			}
			if jobs[i], err = s.observeJob(ctx, job); err != nil {
				return inJob(name, err)
			}
			close(isKnown[i])
			return nil
		})
	}
	return jobs, group.Wait()
}

func await(ctx context.Context, done <-chan struct{}) error {
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// maxDraftings limits how often the drafts are written. Only a program whose calls differ in each run reaches it.
const maxDraftings = 3

// draft returns the drafts of the jobs. Their further runs may add or rename calls, which their checks name. It then
// starts over.
func (s *session) draft(ctx context.Context, jobs []draft.Job) (drafts []draft.Draft, _ error) {
	for attempt := 1; ; attempt++ {
		for _, job := range jobs {
			err := errors.Join(s.system.NoteJob(job.Name, job.Works, job.Database), s.system.AddClient(job.Name))
			if err != nil {
				return nil, err
			}
		}
		system, further := s.system.Loaded(), &furtherRuns{session: s}
		drafts, notes := draft.All(draft.Application{
			System: system, Parameterize: s.system.Parameterize, Start: s.idle.start, Restart: s.idle.restart,
			Observe: func(steps []scenario.Step) (history.History, bool) { return further.observe(ctx, steps) },
			Exists:  s.Dir.Has,
		}, jobs)
		if err := cmp.Or(context.Cause(ctx), further.err); err != nil {
			return nil, err
		}
		if attempt < maxDraftings {
			if err := s.learnIDs(ctx, jobs, further.runs); err != nil {
				return nil, err
			}
		}
		if s.system.Loaded() == system || attempt == maxDraftings {
			s.note(notes...)
			return drafts, nil
		}
	}
}

// furtherRuns executes the runs that the drafts ask for, and keeps them.
type furtherRuns struct {
	*session
	runs []furtherRun
	err  error // the first problem of lostreply itself
}

type furtherRun struct {
	steps []scenario.Step
	history.History
}

// observe implements draft.Application.Observe.
func (f *furtherRuns) observe(ctx context.Context, steps []scenario.Step) (history.History, bool) {
	r, err := f.run(ctx, "observing further runs for the drafts", runSpec{steps: fixed(steps...)})
	if err == nil {
		err = f.system.AddIgnored(r.unfaked)
	}
	if errors.As(err, new(project.NeedsInput)) { // the other drafts are still useful
		f.note(err.Error())
		return history.History{}, false
	}
	f.mutex.Lock()
	defer f.mutex.Unlock()
	if f.err = cmp.Or(f.err, err); err != nil || r.problem != "" {
		return history.History{}, false
	}
	f.runs = append(f.runs, furtherRun{steps, r.History})
	return r.History, true
}

// learnIDs merges the calls whose paths differ only in an ID between two instances of a job. That renames calls, so the
// jobs then run again.
func (s *session) learnIDs(ctx context.Context, jobs []draft.Job, runs []furtherRun) error {
	hasIDs := false
	for _, job := range jobs {
		for _, other := range runs {
			if !submitsSecond(other.steps, job) {
				continue
			}
			found, err := s.system.LearnIDs(job.Run, other.History)
			if err != nil {
				return err
			}
			hasIDs = hasIDs || found
		}
	}
	if !hasIDs {
		return nil
	}
	s.Log("found an ID in the URL path of a call, so the runs are repeated")
	group, ctx := errgroup.WithContext(ctx)
	for i := range jobs {
		group.Go(func() error {
			r, err := s.runJob(ctx, jobs[i])
			if err == nil {
				jobs[i].Run = r.History
			}
			return err
		})
	}
	return group.Wait()
}

// write creates the files that don't exist.
func (s *session) write(drafts []draft.Draft) (result Result, _ error) {
	notes, err := s.system.AddUnusedAnswers()
	if err != nil {
		return result, project.NeedsInput{Reason: err}
	}
	s.note(slices.Concat(notes, s.system.UndescribedCalls())...)
	if len(s.neverCalled) > 0 {
		s.note("your programs look up " + strings.Join(s.neverCalled, " and ") + ", but never connect")
	}
	if problems := s.system.Loaded().ValidateQueries(); len(problems) > 0 { // only now are all stores known
		return result, project.NeedsInput{Reason: problems}
	}
	if file := s.Dir.SystemFile(); !s.system.HasFile() {
		if err := s.system.CreateFile(); err != nil {
			return result, err
		}
		result.Written = append(result.Written, file)
	} else if lines := s.system.MissingLines(); lines != "" {
		const format = "the runs have used the lines below. Add or change them in %s, and run `init` again:\n\n    %s"
		return result, project.NeedsInputf(format, file, strings.ReplaceAll(strings.TrimSpace(lines), "\n", "\n    "))
	} else {
		result.Kept = append(result.Kept, file)
	}
	for _, each := range drafts {
		file := s.Dir.FileOf(each.Name)
		if each.IsKept {
			result.Kept = append(result.Kept, file)
			continue
		}
		if err := s.Dir.CreateScenario(each.Name, each.Text); err != nil {
			return result, fmt.Errorf("write a draft: %w", err)
		}
		result.Written = append(result.Written, file)
		if !each.HasCheck {
			result.Unchecked = append(result.Unchecked, file)
		}
	}
	result.Notes = slices.Compact(slices.Sorted(slices.Values(s.notes))) // concurrent runs add them in any order
	return result, nil
}

// note adds lines to Result.Notes.
func (s *session) note(lines ...string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, line := range lines {
		s.notes = append(s.notes, s.system.Conceal(line))
	}
}

// notTested notes what the drafts leave out.
func (s *session) notTested(what string) { s.note("not tested: " + what) }

func (s *session) logf(format string, arguments ...any) {
	s.Log(s.system.Conceal(fmt.Sprintf(format, arguments...)))
}

func text(value string) yaml.Text { return yaml.Text{Value: value} }
