package draft

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// Observer executes some steps without a fault. It returns false if they could not be completed.
type Observer func([]scenario.Step) (history.History, bool)

// submittedMark follows the steps that come before any program starts. Only observed runs have it.
const submittedMark = "submitted"

// observe runs the steps of a draft as a search would, and returns j with that run. A command may end with any status.
func (j Job) observe(lines []string) (Job, bool) {
	if j.Observe == nil {
		return j, false
	}
	text := "scenario: draft\ntitle: draft\nsystem: " + quote(j.System.Name.Value) + "\nsteps:\n"
	var daemons []string
	hasStarted := false
	for _, line := range lines {
		kind, _, _ := strings.Cut(line, ":")
		if !hasStarted && (kind == "start" || kind == "run") {
			text += "  - mark: {as: " + submittedMark + "}\n"
		}
		if len(daemons) > 0 {
			text += "  - wait: {rest: true, quiet: " + step.FirstQuiet.String() + "}\n"
		}
		text, hasStarted = text+"  - "+line+"\n", hasStarted || kind == "start" || kind == "run"
		if kind == "start" {
			daemons = append(daemons, line)
		}
	}
	if len(daemons) > 0 {
		text += "  - wait: {rest: true, quiet: " + step.FirstQuiet.String() + "}\n"
	}
	text += "expect: [{check: {file: unread, count: 0}}]\n"
	loaded, err := scenario.LoadText(step.All(), j.System.Path("draft.yaml"), []byte(text), j.System)
	if err != nil {
		return j, false
	}
	run, isComplete := j.Observe(toHorizon(loaded.Steps))
	j.Run, j.Submitted = run, run.Marked(submittedMark).Transactions
	return j, isComplete
}

// toHorizon appends the step with which a search ends each run, and allows every exit status.
func toHorizon(steps []scenario.Step) []scenario.Step {
	const statuses = 256
	end := &step.Settle{Horizon: scenario.DefaultHorizon}
	for _, each := range steps {
		switch action := each.Action.(type) {
		case *step.Start:
			end.Worker = append(end.Worker, action.As.Or(action.Program)...)
		case *step.Run:
			for status := range statuses {
				action.Exit = append(action.Exit, status)
			}
		}
	}
	return append(steps, scenario.Step{Kind: "settle", Action: end})
}

// exitStatuses returns the statuses with which the commands of a run have ended, sorted.
func exitStatuses(runs ...history.History) (statuses []int) {
	for _, h := range runs {
		for _, w := range h.Workers {
			var status int
			if _, err := fmt.Sscanf(w.Ending, "exit %d", &status); err == nil && w.Expected != "" {
				statuses = append(statuses, status)
			}
		}
	}
	slices.Sort(statuses)
	return slices.Compact(statuses)
}

func hasSucceeded(h history.History) bool {
	return !slices.ContainsFunc(exitStatuses(h), func(status int) bool { return status != 0 })
}

// isOwn reports whether an effect comes after the job's prerequisites.
func (j Job) isOwn(e history.Effect) bool {
	mark := j.Run.Marked(preparedMark)
	if e.Kind == history.CallEffect {
		return j.Run.Any(func(op *history.Operation) bool { return op.ID == e.Operation && op.Request.Sequence > mark.After })
	}
	last, isKnown := mark.Transactions[e.Place]
	return !isKnown || e.Transaction > last
}

// ownRequests returns the first attempts of the requests that the job's command has sent.
func (j Job) ownRequests() (all []history.ClientRequest) {
	after := j.Run.Marked(preparedMark).After
	for _, request := range j.Run.ClientRequests(func(history.WorkerID) bool { return true }) {
		if request[0].Sending > 0 && request[0].Request.Sequence > after {
			all = append(all, request)
		}
	}
	return all
}

// hasRefusal reports whether one of the job's requests has failed. A DELETE does not count: it is idempotent (RFC 9110,
// section 9.2.2), so two concurrent ones may both succeed.
func (j Job) hasRefusal() bool {
	return slices.ContainsFunc(j.ownRequests(), func(r history.ClientRequest) bool {
		return r.Outcome() != history.Acknowledged && r[0].Verb != http.MethodDelete
	})
}

// worksInSides reports whether a program under test changes something after the prerequisites, and before the horizon.
func (j Job) worksInSides() bool {
	from, to := j.Run.Marked(preparedMark).After, j.Run.Steps[len(j.Run.Steps)-1].After
	return j.Run.Any(func(op *history.Operation) bool {
		isTested := j.Works || !slices.Contains(j.Senders, j.Run.ProgramOf(op.Worker))
		return isTested && op.UsesServer() && planner.IsChange(op) && from < op.Request.Sequence && op.Request.Sequence <= to
	})
}
