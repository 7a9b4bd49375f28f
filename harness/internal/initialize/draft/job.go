package draft

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/search/plan"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Job is a unit of work, such as one order: how it is submitted, and which programs process it.
type Job struct {
	Name string // as in system.yaml, or scenario.UnnamedJob
	Noun string // what titles call it, such as "order"

	// SQL has the statements that submit the first and the second job, in Database.
	SQL      [2]string
	Database string
	// Guessed is the table for which lostreply has made up SQL. It is empty for a job of system.yaml.
	Guessed string
	// Command is the shell command that submits the job, if any.
	Command string
	// Requests is true if Command needs the programs to be running. Works is true if it does the work itself.
	Requests, Works bool
	// Once is true if each run of the programs is one job, so that they must not be restarted.
	Once bool
	// IsSlow is true if the programs find the job only if every timer fires for SlowJobTime.
	IsSlow bool
	// After lists the jobs that must run before this one, in order.
	After []Job

	// Programs names the programs under test, in the order of their start. Servers are those that listen on a port.
	Programs, Servers []string
	// Run is the history of [Job.Steps].
	Run history.History
}

// SlowJobTime covers a timer that needs many ticks, and a cron entry for every quarter of an hour.
const SlowJobTime = 16 * time.Minute

// PreparedMark ends the steps of a job's predecessors.
const PreparedMark = "prepared"

// These marks are in the runs that a draft observes, but not in its file.
const (
	submittedMark = "submitted" // before the programs start
	betweenMark   = "between"   // between two jobs
	endMark       = "end"       // after the last step, before any time is skipped
)

// IsAdded reports whether a step submits the job. Otherwise the programs find their work by themselves.
func (j Job) IsAdded() bool { return j.HasSQL() || j.Command != "" }

// HasSQL reports whether statements submit the job.
func (j Job) HasSQL() bool { return j.SQL[0] != "" }

// DiffersEachTime reports whether a second submission is another job, and no duplicate.
func (j Job) DiffersEachTime() bool {
	return j.Guessed != "" || j.SQL[0] != j.SQL[1] || strings.Contains(j.Command, scenario.JobNumber)
}

// Steps returns the steps of the job's search as they run without a fault, except that a command may end with any
// status. The system must define the job, unless it is guessed.
func (j Job) Steps(system *scenario.System) []scenario.Step {
	return workloadOf(system, j.steps(system, 1), nil).Baseline()
}

// workloadOf returns the workload of a search for some kinds of fault.
func workloadOf(system *scenario.System, steps []scenario.Step, kinds []string) *plan.Workload {
	search := &scenario.Search{Only: names(kinds...), Since: text(PreparedMark)}
	s := &scenario.Scenario{System: system, File: system.File, Faults: search, Steps: lenient(system, steps)}
	s.Prepare()
	return plan.WorkloadOf(s)
}

// lenient returns copies of some steps as the loader would expand them, in which a command may end with any status.
func lenient(system *scenario.System, steps []scenario.Step) (copies []scenario.Step) {
	const statuses = 256
	for _, each := range steps {
		for _, expanded := range scenario.Expanded(system, []scenario.Step{each.Clone()}) {
			switch action := expanded.Action.(type) {
			case *step.Concurrently:
				action.Sides = lenient(system, action.Sides)
			case *step.Run:
				action.Exit = nil
				for status := range statuses {
					action.Exit = append(action.Exit, status)
				}
			}
			copies = append(copies, expanded)
		}
	}
	return copies
}

// steps returns the steps for one or two jobs. Programs that get no request start after the job is submitted, so that
// they find it even if they rarely poll.
func (j Job) steps(system *scenario.System, count int) (steps []scenario.Step) {
	starts := slices.Concat([]scenario.Step{mark(submittedMark)}, j.starts())
	for i, job := range append(slices.Clone(j.After), j) {
		isOwn := i == len(j.After)
		if i > 0 {
			steps = append(steps, rest())
		}
		if i > 0 && isOwn {
			steps = append(steps, mark(PreparedMark))
		}
		first, second := job.submit(system, 1), []scenario.Step(nil)
		if count == 2 && job.DiffersEachTime() {
			second = job.submit(system, 2)
		}
		if isOwn && count == 2 && (i > 0 || job.Requests) {
			first = append(first, mark(betweenMark))
		}
		switch {
		case i > 0:
			steps = slices.Concat(steps, first, second)
		case job.Requests:
			steps = slices.Concat(starts, first, second)
		case j.Once && second != nil:
			steps = slices.Concat(first, starts, second, j.starts())
		default:
			steps = slices.Concat(first, second, starts)
		}
		if job.IsSlow {
			steps = append(steps, scenario.Step{Kind: "advance", Action: &step.Advance{By: SlowJobTime}})
		}
	}
	return append(steps, mark(endMark))
}

func (j Job) starts() (steps []scenario.Step) {
	for _, program := range j.Programs {
		if j.Once { // a restart would be another job
			steps = append(steps, scenario.Step{Kind: "run", Action: &step.Run{Program: text(program)}})
		} else {
			steps = append(steps, scenario.Step{Kind: "start", Action: &step.Start{Program: text(program)}})
		}
	}
	return steps
}

// submit returns the step that submits the job with the number n, or none if the programs find their work by
// themselves.
func (j Job) submit(system *scenario.System, n int) []scenario.Step {
	switch {
	case j.Guessed != "":
		statements := &step.SQL{Run: j.SQL[n-1]}
		if len(system.Databases.Entries) > 1 {
			statements.Database = text(j.Database)
		}
		return []scenario.Step{{Kind: "sql", Action: statements}}
	case j.IsAdded():
		submit := &step.Submit{Job: text(j.Name)}
		if n > 1 {
			submit.N = n
		}
		return []scenario.Step{{Kind: "submit", Action: submit}}
	}
	return nil
}

func mark(name string) scenario.Step {
	return scenario.Step{Kind: history.MarkStep, Action: &step.Mark{As: text(name)}}
}

// rest returns the step that waits for quiescence.
func rest() scenario.Step { return scenario.Step{Kind: "wait", Action: &step.Wait{Rest: true}} }

// subject is the job's name, or its noun if it has none.
func (j Job) subject() string {
	if j.Name == scenario.UnnamedJob || j.Name == "" {
		return j.Noun
	}
	return j.Name
}

// description is the job in a title, such as "order" or "job pay".
func (j Job) description() string {
	if j.subject() == j.Noun {
		return j.Noun
	}
	return j.Noun + " " + j.Name
}

// input returns the words that the job submits in a run: in its SQL, its command, and its requests. It leaves out what
// the job only passes on, such as an ID from an earlier response, which is another one after a fault.
func (j Job) input(h history.History) []string {
	words := history.WordsOf(j.SQL[0] + " " + strings.ReplaceAll(j.Command, scenario.JobNumber, "1"))
	var received []string
	for _, op := range h.Operations {
		if op.Sent != nil {
			sent := history.WordsOf(op.Object + " " + op.Sent.Body)
			words = append(words, items.Without(sent, func(word string) bool { return slices.Contains(received, word) })...)
		}
		if op.Kind == history.PeerCall || op.Kind == history.ServiceCall {
			reply, _ := op.Reply.Content()
			received = append(received, history.WordsOf(reply)...)
		}
	}
	return words
}

var notInNames = regexp.MustCompile(`[^A-Za-z0-9]+`)

// nameOf joins some words to the name of a scenario and its file.
func nameOf(words ...string) string {
	return strings.Trim(notInNames.ReplaceAllString(strings.Join(words, " "), "-"), "-")
}

func text(value string) yaml.Text { return yaml.Text{Value: value} }

func names(values ...string) (all scenario.Names) {
	for _, each := range values {
		all = append(all, text(each))
	}
	return all
}
