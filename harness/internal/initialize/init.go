// Package initialize implements `lostreply init`. It runs an application without faults, finds out which stores and
// services it uses, and writes system.yaml and the first searching scenarios. Start reading at [Run].
//
//   - run.go executes one scenario, and repeats it until the system lacks nothing that it uses. executor.go starts each run
//   - idle.go observes the programs without a job, and guess.go infers a job from what they poll
//   - job.go finds out how to submit each job, and work.go tells its work from background activity
//   - drafts.go makes the further runs that the drafts need, and writes each one when it is ready
//   - validate.go, payments.go and failure_states.go explain why a run without a fault is unusable
//
// Package project has the description of the system, and package draft writes the scenarios.
package initialize

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"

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
	system   *project.System
	executor executor
	limiter  *runner.Limiter

	ports portsByProgram // on which the programs listen after their start
	// idle is set before isIdleKnown is closed.
	idle        idleRun
	isIdleKnown chan struct{}

	mutex       sync.Mutex
	result      Result
	told        []string // see tell
	neverCalled []string // see fixture.Fixture.NeverCalled
}

// Run writes system.yaml as soon as the jobs work, and each draft when it is ready. It keeps every file that exists. It
// returns a project.NeedsInput error if a job fails, or if an existing system.yaml lacks what the drafts need.
func Run(ctx context.Context, shared *prepare.Shared, options Options) (Result, error) {
	limiter := runner.NewLimiter(0, runtime.GOMAXPROCS(0))
	return runWith(ctx, machine{shared, limiter}, limiter, options)
}

func runWith(ctx context.Context, e executor, limiter *runner.Limiter, options Options) (Result, error) {
	if files := options.Flags.OpenAPI; len(files) > 0 {
		options.Stage("reading " + strings.Join(files, " and "))
	}
	system, err := project.Open(options.Dir, options.Flags)
	if err != nil {
		return Result{}, project.NeedsInput{Reason: err}
	}
	if err := e.GetImages(ctx, system.Loaded()); err != nil {
		return Result{}, err
	}
	removeIfEmpty, err := options.Dir.Create() // the programs' paths are relative to it
	if err != nil {
		return Result{}, project.NeedsInput{Reason: err}
	}
	defer removeIfEmpty()
	defer system.WriteServiceStubs(options.Log) // a job may have failed for lack of a real response
	s := &session{Options: options, system: system, executor: e, limiter: limiter, isIdleKnown: make(chan struct{})}
	jobs, err := s.observe(ctx)
	if err == nil {
		err = s.writeDrafts(ctx, jobs)
	}
	if err == nil {
		err = s.finish()
	}
	if errors.As(err, new(project.NeedsInput)) {
		return Result{}, project.NeedsInputf("%s", system.Conceal(err.Error()+system.Advice()))
	} else if err != nil {
		return Result{}, err
	}
	return s.result, nil
}

// observe starts the programs once, and then runs them without a job and with each job. These runs are concurrent, so
// that a mistyped job need not wait for the idle run, which takes two starts and two virtual days.
//
// The error has the problems of all jobs, since each further attempt would cost the user minutes.
func (s *session) observe(ctx context.Context) ([]draft.Job, error) {
	if err := s.observeStart(ctx); err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var idle sync.WaitGroup
	idle.Go(func() {
		if err := s.observeIdle(ctx); err != nil {
			stop(err)
		}
	})
	jobs, problems := s.observeJobs(ctx)
	if ctx.Err() == nil && len(problems) > 0 {
		stop(errors.Join(problems...))
	}
	idle.Wait()
	return jobs, context.Cause(ctx)
}

// observeJobs runs each job once its predecessor has worked. It returns the jobs, and the problems of those that fail.
func (s *session) observeJobs(ctx context.Context) ([]draft.Job, []error) {
	names := yaml.Names(s.system.Jobs)
	if len(names) == 0 {
		names = []string{scenario.UnnamedJob}
	}
	jobs, problems := make([]draft.Job, len(names)), make([]error, len(names))
	works, hasEnded := make([]bool, len(names)), make([]chan struct{}, len(names))
	var running sync.WaitGroup
	for i, name := range names {
		hasEnded[i] = make(chan struct{})
		definition, _ := yaml.Get(s.system.Jobs, name)
		running.Go(func() {
			defer close(hasEnded[i])
			job := s.newJob(name, definition)
			if before := slices.Index(names, definition.After.Value); before >= 0 {
				<-hasEnded[before]
				if !works[before] {
					return
				}
				job.After = append(slices.Clone(jobs[before].After), jobs[before])
			}
			job, err := s.observeJob(ctx, job)
			jobs[i], problems[i], works[i] = job, inJob(name, err), err == nil
		})
	}
	running.Wait()
	return jobs, slices.DeleteFunc(problems, func(err error) bool { return err == nil })
}

func await(ctx context.Context, done <-chan struct{}) error {
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// saveSystem writes system.yaml, or makes sure that the user's file has all that the runs have used so far.
func (s *session) saveSystem() error {
	isNew, err := s.system.Save()
	if isNew {
		s.noteWritten(s.Dir.SystemFile())
	}
	return err
}

func (s *session) noteWritten(file string) {
	s.Log(file + " is ready")
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.result.Written = append(s.result.Written, file)
}

// finish completes system.yaml and the result, once all runs have ended.
func (s *session) finish() error {
	notes, err := s.system.AddUnusedAnswers()
	if err != nil {
		return project.NeedsInput{Reason: err}
	}
	s.note(slices.Concat(notes, s.system.UndescribedCalls())...)
	if len(s.neverCalled) > 0 {
		s.note("your programs look up " + strings.Join(s.neverCalled, " and ") + ", but never connect")
	}
	if s.system.HasFile() {
		s.result.Kept = slices.Insert(s.result.Kept, 0, s.Dir.SystemFile())
	}
	s.result.Notes = slices.Compact(slices.Sorted(slices.Values(s.result.Notes))) // concurrent runs add them in any order
	return s.saveSystem()
}

// tell logs a line once. Unlike a note, it also appears if `init` then fails.
func (s *session) tell(line string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if !slices.Contains(s.told, line) {
		s.told = append(s.told, line)
		s.logf("%s", line)
	}
}

// note adds lines to Result.Notes.
func (s *session) note(lines ...string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, line := range lines {
		s.result.Notes = append(s.result.Notes, s.system.Conceal(line))
	}
}

// notTested notes what the drafts leave out.
func (s *session) notTested(what string) { s.note("not tested: " + what) }

func (s *session) logf(format string, arguments ...any) {
	s.Log(s.system.Conceal(fmt.Sprintf(format, arguments...)))
}

func text(value string) yaml.Text { return yaml.Text{Value: value} }
