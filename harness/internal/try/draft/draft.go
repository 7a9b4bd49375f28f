// Package draft writes a first searching scenario for a job, which the user then adjusts. Its checks restate what runs
// without a fault agree on: how many calls took effect, how rows ended, and what the client was told. It is a template,
// and has no oracle: it does not know which of these effects matter.
package draft

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Job is a job with its runs without a fault.
type Job struct {
	plan.Job
	System *scenario.System
	// Parameterize replaces the secrets in a text by placeholders.
	Parameterize func(string) string
	// Run is the run with the job. Submitted maps a store to the number of its last transaction before the programs
	// started.
	Run       history.History
	Submitted map[string]int
	// Start and Restart are the runs of the programs without a job, at their first start and at their second.
	Start, Restart history.History
	// Observe executes the further runs. If it is nil, the draft restates only Run.
	Observe Observer

	// one is the run with one job, if Run has two. repeated is a second run of the same steps.
	one, repeated *history.History
	isRace        bool
}

const header = `# A draft by "lostreply init". Its checks restate runs without a fault, and must now hold after every fault.
# Keep those that matter, loosen or delete the others, and add what is missing. See docs/guides/SEARCH.md.
`

// preparedMark ends the steps of a job's predecessors.
const preparedMark = "prepared"

// ScenarioName returns the usual name of the job's scenario.
func (j Job) ScenarioName() string { return plan.NameFrom(j.subject()+" search", "-") }

func (j Job) subject() string { return cmp.Or(j.Prefix(""), j.Noun) }

func (j Job) description() string { return strings.TrimSpace(j.Noun + " " + j.Prefix("")) }

// Scenario returns the text of the scenario. Without hasCheck, it is invalid until the user adds one.
func Scenario(j Job, name string) (text string, hasCheck bool) {
	faults := "transient # or a list of kinds, such as [killed, lost-reply]"
	if j.HasPredecessor() {
		faults = "{since: " + preparedMark + "} # all transient faults, except during " + j.Predecessor()
	}
	steps, checks := j.observed()
	text = header + j.text(name, "whatever fails, the "+j.description()+" is done", faults, steps)
	if len(items.Without(checks, isComment)) > 0 {
		return text + indented("expect:", checks), true
	}
	if len(checks) == 0 {
		checks = []string{"# - check: {file: out.txt, count: 1}"}
	}
	const heading = "# This run has no call or row that a draft is sure of. Say what must hold, such as:\n# expect:"
	return text + indented(heading, checks), false
}

// observed returns the steps with two jobs, or else with one, and the checks on which two runs of them agree.
func (j Job) observed() (steps, checks []string) {
	counts := []int{1}
	if j.IsAdded() && j.DiffersEachTime() {
		counts = []int{2, 1}
	}
	for _, count := range counts {
		steps = j.steps(count)
		first, isComplete := j.observe(steps)
		if !isComplete || !hasSucceeded(first.Run) {
			continue
		}
		second, isComplete := j.observe(steps)
		if !isComplete {
			continue
		}
		if count == 2 {
			first.one, second.one = &j.Run, &j.Run
		}
		first.repeated, second.repeated = &second.Run, &first.Run
		return steps, agreed(first.checks(), second.checks())
	}
	return steps, j.checks()
}

func (j Job) checks() []string {
	return slices.Concat(j.callChecks(), j.queueChecks(), j.dataChecks(), j.responseChecks())
}

// agreed returns the checks that two runs have in common.
func agreed(first, second []string) []string {
	return items.Filter(first, func(line string) bool { return slices.Contains(second, line) })
}

func isComment(line string) bool { return strings.HasPrefix(line, "#") }

// text returns a scenario up to its checks.
func (j Job) text(name, title, faults string, steps []string) string {
	text := fmt.Sprintf("scenario: %s\ntitle: %s\nsystem: %s\nfaults: %s\nsteps:\n",
		name, quote(title), quote(j.System.Name.Value), faults)
	for _, step := range steps {
		text += "  - " + step + "\n"
	}
	return text
}

func indented(heading string, lines []string) string {
	return heading + "\n  " + strings.Join(lines, "\n  ") + "\n"
}

// steps returns the steps for one or two jobs, in the order in which `try` runs them. Programs that get no request
// start after the job is submitted, so that they find it even if they rarely poll.
func (j Job) steps(count int) (steps []string) {
	verb := "start"
	if j.Once { // a restart would be another job
		verb = "run"
	}
	var starts []string
	for _, worker := range j.Workers {
		starts = append(starts, fmt.Sprintf("%s: {program: %s}", verb, quote(worker.Program.Value)))
	}
	for i, job := range append(slices.Clone(j.After), j.Job) {
		if i > 0 {
			steps = append(steps, "wait: {rest: true}")
		}
		if i > 0 && i == len(j.After) {
			steps = append(steps, "mark: {as: "+preparedMark+"}")
		}
		submit := j.submit(job, 1)
		if count == 2 && !j.Once && job.DiffersEachTime() {
			submit = append(submit, j.submit(job, 2)...)
		}
		switch {
		case i > 0:
			steps = append(steps, submit...)
		case job.Requests:
			steps = slices.Concat(starts, submit)
		default:
			steps = slices.Concat(submit, starts)
		}
		if count == 2 && j.Once && job.DiffersEachTime() {
			steps = slices.Concat(steps, j.submit(job, 2), starts)
		}
		if job.IsSlow {
			steps = append(steps, "advance: {by: "+yaml.DurationText(plan.SlowJobTime)+"}")
		}
	}
	return steps
}

// submit returns the step that submits the job with the number n, or none if the programs find their work by
// themselves. keys are further keys for a command.
func (j Job) submit(job plan.Job, n int, keys ...string) []string {
	switch {
	case job.Guessed != "":
		database := ""
		if len(j.System.Databases.Entries) > 1 {
			database = "database: " + quote(job.Database) + ", "
		}
		statements := quote(j.Parameterize(job.SQL[n-1]))
		return []string{fmt.Sprintf("sql: {%srun: %s} # made-up values", database, statements)}
	case job.IsAdded():
		if n > 1 {
			keys = append([]string{fmt.Sprint("n: ", n)}, keys...)
		}
		return []string{"submit: {" + strings.Join(append([]string{"job: " + quote(job.Name)}, keys...), ", ") + "}"}
	}
	return nil
}

// quote returns a text as a YAML scalar that is valid within braces.
func quote(text string) string {
	list := strings.TrimSpace(yaml.Print(yaml.Encode([][]string{{text}})))
	return strings.TrimSuffix(strings.TrimPrefix(list, "- ["), "]")
}
