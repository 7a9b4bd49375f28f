// Package draft writes a first searching scenario for a job, which the user then adjusts. Its checks restate one run
// without a fault: how many calls took effect, and how rows ended. It is a template, and has no oracle: it does not
// know which of these effects matter.
package draft

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/history"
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
}

const header = `# A draft by "lostreply init". Its checks restate one run without a fault, and must now hold after every fault.
# Keep those that matter, loosen or delete the others, and add what is missing. See docs/guides/SEARCH.md.
`

// preparedMark ends the steps of a job's predecessors.
const preparedMark = "prepared"

// ScenarioName returns the usual name of the job's scenario.
func (j Job) ScenarioName() string { return plan.NameFrom(cmp.Or(j.Prefix(""), j.Noun)+" search", "-") }

// Scenario returns the text of the scenario. Without hasCheck, it is invalid until the user adds one.
func Scenario(j Job, name string) (text string, hasCheck bool) {
	subject := strings.TrimSpace(j.Noun + " " + j.Prefix(""))
	faults := "transient # or a list of kinds, such as [killed, lost-reply]"
	if j.HasPredecessor() {
		faults = "{since: " + preparedMark + "} # all transient faults, except during " + j.Predecessor()
	}
	lines := []string{
		"scenario: " + name,
		"title: " + quote("whatever fails, the "+subject+" is done"),
		"system: " + quote(j.System.Name.Value),
		"faults: " + faults,
		"steps:",
	}
	for _, step := range j.steps() {
		lines = append(lines, "  - "+step)
	}
	checks := slices.Concat(j.callChecks(), j.queueChecks(), j.dataChecks())
	hasCheck = slices.ContainsFunc(checks, func(line string) bool { return !strings.HasPrefix(line, "#") })
	if hasCheck {
		lines = append(lines, "expect:")
	} else {
		lines = append(lines,
			"# This run has no call or row that a draft is sure of. Say what must hold, such as:", "# expect:")
	}
	if len(checks) == 0 {
		checks = []string{"# - check: {file: out.txt, count: 1}"}
	}
	for _, each := range checks {
		lines = append(lines, "  "+each)
	}
	return header + strings.Join(lines, "\n") + "\n", hasCheck
}

// steps returns the steps in the order in which `try` has run them. Programs that get no request start after the job is
// submitted, so that they find it even if they rarely poll.
func (j Job) steps() (steps []string) {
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
		switch submit := j.submit(job); {
		case i > 0:
			steps = append(steps, submit...)
		case job.Requests:
			steps = slices.Concat(starts, submit)
		default:
			steps = slices.Concat(submit, starts)
		}
		if job.IsSlow {
			steps = append(steps, "advance: {by: "+yaml.DurationText(plan.SlowJobTime)+"}")
		}
	}
	return steps
}

// submit returns the step that submits a job, or none if the programs find their work by themselves.
func (j Job) submit(job plan.Job) []string {
	switch {
	case job.Guessed != "":
		database := ""
		if len(j.System.Databases.Entries) > 1 {
			database = "database: " + quote(job.Database) + ", "
		}
		statements := quote(j.Parameterize(job.SQL[0]))
		return []string{fmt.Sprintf("sql: {%srun: %s} # made-up values", database, statements)}
	case job.IsAdded():
		return []string{"submit: {job: " + quote(job.Name) + "}"}
	}
	return nil
}

// quote returns a text as a YAML scalar that is valid within braces.
func quote(text string) string {
	list := strings.TrimSpace(yaml.Print(yaml.Encode([][]string{{text}})))
	return strings.TrimSuffix(strings.TrimPrefix(list, "- ["), "]")
}
