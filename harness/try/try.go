// Package try finds out by itself what a worker does, and what goes wrong after a crash or a lost reply. For each
// finding it writes a scenario, which fails until the worker is fixed. Package judge gives the verdicts; this one makes
// the runs that it needs.
//
// Start reading at Run. Its stages are in these files:
//
//   - learn.go runs the experiments without a fault, and sound.go rejects a baseline that has failed. lab.go runs those
//     that the judge asks for. job.go says how the workers get a job
//   - faults.go lists the faults, and fault_steps.go has their steps; points.go, requests.go and peers.go find where they
//     apply, and budget.go says which come first
//   - script.go turns an experiment or a fault into a scenario; run.go runs it, limits.go says how many at once and for
//     how long, and waits.go says what it waits for
//   - system.go describes the programs, and adds a fake for each service that they call. roles.go adds what is known
//   - inject.go tries the faults. cause.go says which mistake a run shows, and findings.go makes one finding of each
//   - tell.go chooses its story, and advice.go its Why and Fix. report.go and files.go save its test
//   - questions.go collects what only the user can decide, and saved.go keeps the runs to judge them again
//   - page.go draws all of it, and join.go splits the faults into shards and joins their results
//   - named.go has what a try with several jobs needs beside that
package try

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"lostreply/harness/clock"
	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/report"
	"lostreply/harness/run"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Options say what to try, and how.
type Options struct {
	// Programs are the workers, in the order in which they are started.
	Programs []Program
	// Scenario is a scenario without faults. If it is set, it is the job, and its system is used as it is. Programs,
	// Setup, Jobs, Answers, OpenAPI and Ignore are then empty.
	Scenario *scenario.Scenario `json:"-"`
	// Variant is the variant of its system that the runs have; empty for none.
	Variant string
	// Setup is the command that makes the tables, such as 'npm run migrate'. It is empty if the worker makes them.
	Setup string
	// Jobs has, by its name, the SQL and the commands that together give the worker a job: see ParseJobs. In them, ${n} is
	// the number of the job. Without any, Run finds out by itself. Selected names those that are tried; empty for all.
	Jobs     yaml.Map[scenario.Strings] `json:"-"`
	Selected []string
	// Given is saved in system.yaml, for a try without arguments. Earlier is that file, if this is such a try.
	Given   *scenario.Try    `json:"-"`
	Earlier *scenario.System `json:"-"`
	// Answers are the fakes' reply bodies, by method and path: "POST /v1/x". @FILE stands for a file's content.
	Answers map[string]string
	// OpenAPI are the descriptions of services, each as FILE or HOST=FILE.
	OpenAPI []string
	// Ignore are addresses that the job may call in vain.
	Ignore scenario.Places
	// ExactlyOnce makes every repeated call a finding, unless a ready-made service is known to ignore it.
	ExactlyOnce bool
	// MaxFaults limits the number of faults; 0 means no limit.
	MaxFaults int
	// Only and Skip select kinds of faults: see Kinds. Without Only, all but Skip are tried.
	Only, Skip []string
	// Parallel is how many runs are made at once; 0 to choose that from the cores and the memory.
	Parallel int
	// ListFaults makes Run name each fault before it tries them.
	ListFaults bool
	// Shard is the part of the faults that is tried, from 1 to Shards. Both are 0 to try all.
	Shard, Shards int
	// Subject is any text that is the same for the shards of one try, such as the command line and the version of the
	// project. Only its checksum is saved.
	Subject string
	// Folder is the folder for the scenarios and the report.
	Folder string
	// Rerun is the command that runs a scenario again, for the report.
	Rerun report.Rerun `json:"-"`
	// Say is called with each thing that Run has found out about the worker, from any goroutine.
	Say func(text string) `json:"-"`
	// Suspect is called, from any goroutine, with the harm of each run that may lead to a new finding.
	Suspect func(harm string) `json:"-"`
	// Stage is called when an experiment begins, and Progress before the first fault and after each. WaitsFor is called
	// with what the oldest run waits for, whenever that changes. These two are called from any goroutine.
	Stage    func(name string)       `json:"-"`
	Progress func(done, planned int) `json:"-"`
	WaitsFor func(what string)       `json:"-"`
}

// Program is a command with a name.
type Program struct {
	Name, Command string
	// Compose is FILE:SERVICE, if the command and its variables come from a Compose file.
	Compose string
}

// Finding is one mistake, with all the harm that it does.
type Finding struct {
	Job      string   `json:"job,omitempty"` // the name of its job; empty if that has none
	Name     string   `json:"name"`          // stripe-pay-twice; `accept` in system.yaml takes it
	Headline string   `json:"headline"`      // CHARGED TWICE
	Summary  string   `json:"summary"`       // 1 order, 2 charges
	Story    []string `json:"story"`         // what the workers did, and what went wrong, line by line
	// Books says how a table and a service disagree about an amount; empty if they don't.
	Books string `json:"books,omitempty"`
	// Also has the further harm that the mistake does, in this run or in others, the worst first.
	Also []string `json:"also,omitempty"`
	// Repeats says why its test may not fail each time; empty if it has repeated.
	Repeats string `json:"repeats,omitempty"`
	Why     string `json:"why,omitempty"` // empty if no rule applies
	Fix     string `json:"fix,omitempty"`
	Faults  int    `json:"faults"` // how many faults end like this; 0 if it needs none
	File    string `json:"file"`   // the scenario that shows it

	cause      cause
	subjects   []string // all that it harms
	difference judge.Difference
	rank       int // of the run that tells it: see outcome.order
	drawn      report.TrialFinding
}

// Report is the result of Run.
type Report struct {
	// Tried is how many of the Planned faults were tried: fewer after an interruption. Judged is how many of those had
	// a verdict.
	Tried   int `json:"tried"`
	Planned int `json:"planned"`
	Judged  int `json:"judged"`
	// Impossible is how many of the tried faults could not happen to these programs. NotTested says why.
	Impossible int `json:"impossible,omitempty"`
	// BeyondLimit is how many more faults there are than MaxFaults allows.
	BeyondLimit int `json:"beyond_limit,omitempty"`
	// Findings has the worst first.
	Findings []Finding `json:"findings"`
	// Questions are the differences of which only the user can say whether they do harm.
	Questions []Question `json:"questions,omitempty"`
	// Mistakes are flags and roles that had no effect.
	Mistakes []string `json:"mistakes,omitempty"`
	// Picture is the file of the page that shows the verdict, the findings and all faults.
	Picture string `json:"picture"`
	// Compared are the calls, tables and keys by which runs were compared. SetAside is what else differs between runs.
	Compared []string `json:"compared"`
	SetAside []string `json:"set_aside,omitempty"`
	// MadeUp are the calls whose replies lostreply has made up.
	MadeUp []string `json:"made_up,omitempty"`
	// Notes are differences that do no harm, and findings that the user has accepted.
	Notes []string `json:"notes,omitempty"`
	// NotTested is what was left out, such as an address for which there is no fake.
	NotTested []string `json:"not_tested,omitempty"`
	// Inconclusive lists what has proved nothing, each as "WHAT: REASON".
	Inconclusive []string `json:"inconclusive,omitempty"`
}

// NeedsInput is the error of Run when it can't find something out by itself. Its text says what the caller must add.
type NeedsInput struct{ error }

func needsInputf(format string, arguments ...any) error {
	return NeedsInput{fmt.Errorf(format, arguments...)}
}

// trial is what is known about the programs and one of their jobs.
type trial struct {
	Options
	Report // so far
	shared *run.Shared
	system *system
	date   time.Time // at which runs start; zero if the clock is real
	job    job

	saved    *saved
	isRepeat bool // it judges a saved try again

	baseline   *judge.Baseline
	heartbeats map[string]bool // the shapes of the requests that get no fault: see judge.Heartbeats
	cleanSteps []history.Step
	requests   []*request
	points     []point

	waits waits
	meter meter
	// limits are generous until the experiments have measured the programs.
	limits limits
	// failedBefore has the keys of the faults that did harm in the last try.
	failedBefore []string
}

// startOfRuns is the time of day, in UTC, at which runs start. A worker that is down for a quarter of an hour comes
// back on another day. That shows a key that contains the hour or the date.
const startOfRuns = 23*time.Hour + 50*time.Minute

// Run tries a worker with each job. Its error is NeedsInput if the caller must supply more options.
func Run(ctx context.Context, shared *run.Shared, options Options) (result Report, err error) {
	if err := options.checkKinds(); err != nil {
		return Report{}, err
	}
	failedBefore := failedIn(options.Folder)
	if err := removeSaved(options.Folder); err != nil {
		return Report{}, fmt.Errorf("make room for the histories: %w", err)
	}
	trials, folder, err := open(shared, options, false)
	defer func() {
		if err != nil && folder != nil {
			folder.restore()
		}
	}()
	if err != nil {
		return Report{}, err
	}
	// All jobs are learnt first. So a mistake in the last shows soon, and each test is written for the whole system.
	for i, t := range trials {
		if shared.WhyRealClock(ctx) == "" {
			t.date = clock.Now().UTC().Truncate(24 * time.Hour).Add(startOfRuns)
		}
		if t.saved, err = savedAt(t.Folder, i); err == nil {
			err = os.MkdirAll(t.saved.path, 0o700)
		}
		t.failedBefore = failedBefore[t.job.name]
		if err == nil {
			err = learner{t}.learn(ctx)
		}
		if err == nil {
			err = t.saved.noteLessons(t)
		}
		if err != nil {
			return Report{}, t.ofJob(err)
		}
	}
	removed, err := folder.removeStale(trials[0].system.loaded())
	if err != nil {
		return Report{}, err
	}
	for _, file := range removed {
		options.Say("removed " + file + ", which needs a program, a job or a call that system.yaml no longer has")
	}
	return tryAndReport(ctx, trials, folder)
}

// open makes a trial for each job. All have the same system. It returns the folder even with an error, if it has opened
// that.
func open(shared *run.Shared, o Options, isRepeat bool) (trials []*trial, _ *folder, _ error) {
	folder, err := openFolder(o.Folder, o.Scenario, o.Shards > 0, isRepeat)
	if err != nil {
		return nil, nil, NeedsInput{err}
	}
	system, err := newSystem(o, folder, isRepeat)
	if err != nil {
		return nil, folder, NeedsInput{err}
	}
	for _, name := range o.jobNames() {
		t := &trial{Options: o, shared: shared, system: system, isRepeat: isRepeat}
		if t.job, err = newJob(o, name); err != nil {
			return nil, folder, NeedsInput{err}
		}
		t.setLimits(firstDeadline)
		trials = append(trials, t)
	}
	return trials, folder, nil
}

// tryAndReport tries the faults of each job, and saves their runs for Last.Judge.
func tryAndReport(ctx context.Context, trials []*trial, folder *folder) (Report, error) {
	var all []*reporter
	for _, t := range trials {
		r := &reporter{trial: t, folder: folder, harmed: map[string]bool{}}
		t.saved.index.Judged, t.saved.index.Failed = nil, nil
		outcomes, err := r.tryAll(ctx, t.plan())
		if err == nil {
			err = r.finish(ctx, outcomes)
		}
		if err != nil {
			return Report{}, t.ofJob(err)
		}
		all = append(all, r)
	}
	err := checkUse(all)
	var parts []part
	for _, r := range all {
		parts, err = append(parts, r.part()), errors.Join(err, r.saved.close(r.baseline.Known))
	}
	result, writeErr := trials[0].publish(parts)
	return result, errors.Join(err, writeErr)
}

func (t *trial) say(format string, arguments ...any) {
	t.Say(t.job.prefix(": ") + t.system.conceal(fmt.Sprintf(format, arguments...)))
}

// clean returns the baseline: the first run with one job and no fault.
func (t *trial) clean() history.History { return t.baseline.Plain }

// ranTwoJobs reports whether there is a run with two jobs and no fault.
func (t *trial) ranTwoJobs() bool { return len(t.baseline.Two.Workers) > 0 }
