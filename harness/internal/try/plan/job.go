package plan

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"lostreply/fakes/stripe"
	"lostreply/harness/history"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/store"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Job describes a unit of work under test, such as one order: how it is submitted, and which workers process it.
type Job struct {
	Name string // as given in --job, or Unnamed
	Noun string // what reports call the job: "order", "letter", "job", "run"

	// SQL contains the statements that submit the first and the second job. For a generated job, a third entry submits
	// a twin with the same amounts as the first.
	SQL      [store.SameAmountSample]string
	Database string // the database in which SQL runs
	Command  string // the shell command that submits the job, if any
	Requests bool   // Command sends requests to the workers, so they must start first
	Guessed  string // the target table, if lostreply generated SQL itself
	// Works is true if Command does the work itself, like a cron job. The command is then under test.
	Works bool
	// After lists the jobs that must run before this one, in order.
	After []Job `json:"-"`
	// As is the worker name for Command when the job runs with other jobs. Empty means JobProgram.
	As string
	// IsInChain is true if the job has a predecessor or a successor.
	IsInChain bool
	// IsSlow is true if the workers pick the job up only when the clock advances timer by timer: see SlowJobTime.
	IsSlow bool
	// Acts lists Stripe's actions in a job that Stripe initiates, such as a renewal. If Interleaves is true, that job
	// also runs concurrently with the user's jobs.
	Acts        []stripe.Act
	Interleaves bool

	Workers []*step.Start // start steps of the workers under test, which are restarted if they exit
	Servers []string      // programs that listen on a port
	Senders []string      // programs that only submit the job, and are not under test
	Once    bool          // each execution of the workers counts as one job

	TakesOneAtATime bool     // see Plan.TakesOneAtATime
	exiting         []string // workers that exit on their own, like cron jobs
	events          []int    // the number of webhooks that each of Acts causes
}

// JobProgram is the name of the worker that runs the --job command. SetupProgram is the name of the program that runs
// the --setup command.
const (
	JobProgram   = scenario.UnnamedJob
	SetupProgram = "setup"
)

// NewJob builds the job that definition describes. programs names the workers.
func NewJob(name string, definition scenario.Job, programs []string) Job {
	j := Job{Name: name, Noun: "job", Database: definition.Database.Value, Command: definition.Command.Value}
	if j.Command != "" {
		j.Senders = []string{scenario.ProgramOfJob(name)}
	}
	for i := range j.SQL[:2] {
		j.SQL[i] = definition.Statements(i + 1)
	}
	for _, each := range programs {
		j.Workers = append(j.Workers, &step.Start{Program: text(each)})
	}
	return j
}

func text(value string) yaml.Text { return yaml.Text{Value: value} }

// IsAdded reports whether lostreply submits the job, with SQL, a command or a Stripe action, so that a run without the
// job is possible. Otherwise the workers find their work on their own.
func (j Job) IsAdded() bool { return j.HasSQL() || j.Command != "" || j.IsStripeJob() }

// HasSQL reports whether submitting the job involves SQL statements.
func (j Job) HasSQL() bool { return j.SQL[0] != "" }

// DiffersEachTime reports whether a second submission is a distinct job rather than a duplicate. It is true for `curl
// -d order=${n}`, and false for `curl -d order=1`.
func (j Job) DiffersEachTime() bool {
	return j.Guessed != "" || j.SQL[0] != j.SQL[1] || strings.Contains(j.Command, scenario.JobNumber)
}

// OwnWords returns the tokens that occur in the first job but not in the second, such as "ann1" for `curl -d
// user=ann${n}`.
func (j Job) OwnWords() []string {
	wordsOf := func(n int) []string {
		return history.WordsOf(j.SQL[n-1] + " " + strings.ReplaceAll(j.Command, scenario.JobNumber, strconv.Itoa(n)))
	}
	return slices.DeleteFunc(wordsOf(1), func(word string) bool {
		return len(word) < 2 || slices.Contains(wordsOf(2), word) // single characters match by chance
	})
}

// TextIn returns the job's input in run h as one string: its SQL, its command, and its request paths and bodies.
func (j Job) TextIn(h history.History) string {
	texts := []string{j.SQL[0], strings.ReplaceAll(j.Command, scenario.JobNumber, "1")}
	for _, each := range h.Steps {
		if each.Kind == "sql" || each.Kind == "send" {
			texts = append(texts, each.Text)
		}
	}
	for _, op := range h.Operations {
		if op.Sent != nil {
			texts = append(texts, op.Object, op.Sent.Body)
		}
	}
	return strings.Join(texts, " ")
}

// CompareBools is a comparison function for sorting that orders false before true.
func CompareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// Unnamed is the default name of a job.
const Unnamed = scenario.UnnamedJob

// Prefix returns the job's name followed by separator, or "" for an unnamed job. It prefixes messages and the names of
// findings.
func (j Job) Prefix(separator string) string {
	if j.Name == Unnamed || j.Name == "" {
		return ""
	}
	return j.Name + separator
}

// MainDatabase is the name of the first database of a new system.yaml. Its server type is assumed at first, and
// replaced if the programs turn out to use a different one.
const MainDatabase = "main"

// hasTwin reports whether a third job can be submitted that has the same amounts as the first.
func (j Job) hasTwin() bool { return j.SQL[store.SameAmountSample-1] != "" }

// Follower returns the number of the job instance that a program is most likely to mistake for a duplicate of instance
// 1. That is the generated instance with the same amounts if there is one, and otherwise 2.
func (j Job) Follower() int {
	if j.hasTwin() {
		return store.SameAmountSample
	}
	return 2
}

// Named returns a copy of the job whose command has its own worker name (Job.As), for runs with several jobs. That is
// the job's name, such as "pay", or "job-pay" if a worker or a `mark` step already uses it.
func (j Job) Named() Job {
	isWorker := slices.ContainsFunc(j.Workers, func(w *step.Start) bool { return planner.NameOf(w) == j.Name })
	isMark := slices.Contains([]string{prepared, idled, joined, history.NextMark, history.EndingMark}, j.Name)
	j.As = j.Name
	if isWorker || isMark {
		j.As = JobProgram + "-" + j.Name
	}
	return j
}

func (j Job) worker() string { return cmp.Or(j.As, JobProgram) }

// HasPredecessor reports whether another job must run before this one.
func (j Job) HasPredecessor() bool { return len(j.After) > 0 }

// Predecessor returns the name of the job that runs directly before this one, or "" if there is none.
func (j Job) Predecessor() string {
	if !j.HasPredecessor() {
		return ""
	}
	return j.After[len(j.After)-1].Name
}

// Prepares reports whether the named worker runs the command of one of this job's predecessors.
func (j Job) Prepares(worker string) bool {
	isRunByWorker := func(before Job) bool { return worker == before.As || worker == SecondOf(before.As) }
	return slices.ContainsFunc(j.After, isRunByWorker)
}

// Names of `mark` steps, which label a moment in a generated scenario. A breakpoint can count events from such a
// moment, as in "the second commit since idled".
const (
	prepared = history.PreparedMark
	idled    = "idled"  // just before the clock jumps to a timer
	joined   = "joined" // just before the concurrent job is submitted
)

// SecondOf returns the name of a worker's second instance, such as "mailer-2" for "mailer".
func SecondOf(worker string) string { return worker + "-2" }
