package baseline

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/runs"
	"lostreply/harness/scenario"
)

// This file rejects failed fault-free runs, and builds error messages from the programs' output.

// valuesClause matches the VALUES clause of an INSERT statement.
var valuesClause = regexp.MustCompile(`(?s) (default values|values \(.*?\))(;|$)`)

// checkBaseline returns an error if the workers did not process the job in run r.
func (c *calibrator) checkBaseline(r *runs.Observation, idleRun idleBehavior) error {
	if c.job.Guessed != "" && len(r.History.Workers) == 0 {
		insert := valuesClause.ReplaceAllString(c.job.SQL[0], " values (…)$2")
		reason := fmt.Errorf("%s\nlostreply could not add a row to table %s. If your worker "+
			"creates the table, give that command as --setup. Otherwise say how to add a row:\n  --job %s",
			r.Problem, c.job.Guessed, inDoubleQuotes(insert))
		return ignoredJob{project.NeedsInput{Reason: reason}}
	}
	if err := c.checkRun(r); err != nil {
		return err
	}
	if ignored := c.system.Loaded().Ignore; len(ignored) > idleRun.ignored {
		return c.explainRefusal(ignored[idleRun.ignored], r.History, idleRun)
	}
	mailOps := func(h history.History) int {
		return len(h.Where(func(op *history.Operation) bool { return op.To == scenario.MailName }).Operations)
	}
	sendsMail := func(op *history.Operation) bool { return op.To == scenario.MailName && planner.IsServiceChange(op) }
	if mailOps(r.History) > mailOps(idleRun.restart) && !r.History.Any(sendsMail) {
		return project.NeedsInputf(
			"your worker talks to the mail server, but sends no email.%s\nlostreply's mail server "+
				"accepts any password. If the job lacks an address, give one with --job",
			c.outputExcerpt(r.History, anyWorker),
		)
	}
	if !c.processedJob(r.History, idleRun) {
		if err := c.checkRequests(r, idleRun); err != nil {
			return err
		}
		problem := "your worker ignored the job. Add one that it handles"
		if work := plan.PeriodicChange(idleRun.start, c.system.Knowledge()); work != nil {
			problem = fmt.Sprintf("your worker does the same with the job as without it.\n"+
				"Not tested: faults in periodic work, such as %s. If that is the job's work, write a searching "+
				"scenario (%s).\nOtherwise add a job that your worker handles", planner.LabelOf(work), plan.PeriodicRecipe)
		}
		reason := fmt.Errorf("%s: --job \"insert into …\"%s%s",
			problem, idleRun.requestAdvice(), c.outputExcerpt(r.History, anyWorker))
		return ignoredJob{project.NeedsInput{Reason: reason}}
	}
	return nil
}

// doubtUnknownObjects makes the verdict inconclusive if the job fetches an object that no call has created, and then
// changes nothing at that service. Its faults would then test only the handling of that error. A program that creates
// the object after such a lookup is fine.
func (c *calibrator) doubtUnknownObjects(h history.History) {
	for _, read := range h.Operations {
		if read.Call == nil || !read.Call.Recalled || read.Call.Status != http.StatusNotFound {
			continue
		}
		id := cmp.Or(read.Call.Ref, path.Base(read.Object))
		explainsIt := func(op *history.Operation) bool {
			hasSucceeded := op.Call != nil && op.To == read.To && scenario.IsSuccess(op.Call.Status)
			return hasSucceeded && (op.ID > read.ID && op.MayChange() || strings.Contains(op.Call.Reply, id))
		}
		if !h.Any(explainsIt) {
			const format = "%s: without a fault, the job fetches %s, which the fake has never issued, and gets 404. " +
				"Create it in the job, or give its object `assume` in a service file"
			c.doubts = append(c.doubts, fmt.Sprintf(format, read.Server, id))
		}
	}
}

func anyWorker(history.Worker) bool { return true }

// explainRefusal returns the error for a job that causes a connection to an address where nothing listens.
func (c *calibrator) explainRefusal(address scenario.Place, h history.History, idleRun idleBehavior) error {
	switch {
	case address.IsLocal() && c.job.Command != "" && len(idleRun.ports) == 0:
		return project.NeedsInputf(
			"the job causes a connection to %[1]s, but none of your programs listens on a port.%[2]s\n"+
				"Give the command that starts your server. If the job does not need it, add:  --ignore %[1]s",
			address,
			c.outputExcerpt(h, anyWorker),
		)
	case c.namesLocalPort(address):
		return project.NeedsInputf("the job calls %s, but your programs listen on port %s: change the port in --job",
			address, strings.Join(idleRun.ports, " and "))
	}
	return project.NeedsInputf("the job causes a connection to %[1]s, for which lostreply has no fake.%[2]s\n"+
		"If the job does not need it, add:  --ignore %[1]s", address, c.outputExcerpt(h, anyWorker))
}

// namesLocalPort reports whether address is local and its port appears in the job's command, as in ":8080".
func (c *calibrator) namesLocalPort(address scenario.Place) bool {
	return address.IsLocal() && strings.Contains(c.job.Command, fmt.Sprint(":", address.Port))
}

// noTable matches the error for a table that does not exist.
var noTable = regexp.MustCompile(`(?i)(relation|table|schema) .*does( not|n't) exist|no such table`)

// checkRun returns a NeedsInput error if a fault-free run did not finish, or if a worker crashed in it.
func (c *calibrator) checkRun(r *runs.Observation) error {
	c.system.ExemptSchemaNames(r.History)
	if why := r.Problem; why != "" {
		return project.NeedsInputf("%s%s", why, c.setupAdvice(r.History, why))
	}
	for _, worker := range r.History.Workers {
		if worker.Incarnation > 1 || !worker.Crashed() || c.isJob(worker) { // checkRequests covers the job
			continue
		}
		return project.NeedsInputf(
			"%s ended with an error (%s), although there was no fault.%s%s",
			worker.Worker,
			worker.Ending,
			c.outputExcerpt(r.History, func(w history.Worker) bool { return w.WorkerID == worker.WorkerID }),
			cmp.Or(c.setupAdvice(r.History, ""), c.jobAdvice(r.History)),
		)
	}
	return nil
}

// setupAdvice suggests --setup if there is none, and a table is missing according to a program's output or error page,
// a failed query or the text of a problem. Otherwise it returns "".
func (c *calibrator) setupAdvice(h history.History, problem string) string {
	texts := []string{problem}
	for _, w := range h.Workers {
		texts = append(texts, w.Output...)
	}
	for _, op := range h.Operations {
		if response, _ := op.Reply.Content(); op.Sending > 0 && op.Status >= http.StatusInternalServerError {
			texts = append(texts, response)
		}
	}
	lacksTable := slices.ContainsFunc(texts, noTable.MatchString) || h.Any(func(op *history.Operation) bool {
		return slices.Contains([]string{"42P01", "42S02"}, op.Reply.ErrorCode) // the SQLSTATEs of PostgreSQL and MySQL
	})
	if c.options.HasSetup || !lacksTable {
		return ""
	}
	advice := "\nA table is missing. Say how to create your tables: --setup 'npm run migrate'"
	if c.options.HasCompose {
		advice += ", or --setup SERVICE"
	}
	return advice
}

// jobAdvice suggests flags to replace the inputs that lostreply invented: the last stubbed response and the job's row.
func (c *calibrator) jobAdvice(h history.History) (advice string) {
	advice = c.answerAdvice(h)
	if c.job.Guessed != "" {
		advice += fmt.Sprintf("\nlostreply generated this job. Give a real one:\n  --job %s",
			inDoubleQuotes(c.job.SQL[0]))
	}
	return advice
}

// checkRequests returns an error if a request in the baseline run failed, if none succeeded, or if a webhook was
// acknowledged although its handler failed. Otherwise every fault run would be compared with that failure.
func (c *calibrator) checkRequests(baseline *runs.Observation, idleRun idleBehavior) error {
	h := baseline.History
	sendings := h.ClientRequests(func(history.WorkerID) bool { return true })
	sendings = slices.DeleteFunc(sendings, func(s history.ClientRequest) bool { return s[0].Sending == 0 })
	isWorker := func(w history.Worker) bool { return !slices.Contains(c.job.Senders, w.Program) }
	advice := cmp.Or(c.setupAdvice(h, ""), c.answerAdvice(h))
	fails := func(format string, arguments ...any) error {
		what := fmt.Sprintf(format, arguments...)
		return project.NeedsInputf("%s%s%s", what, c.outputExcerpt(h, isWorker), advice)
	}
	succeeded := false
	for _, s := range sendings {
		switch last := s[len(s)-1]; {
		case s.Outcome() == history.Acknowledged:
			succeeded = true
		case last.Status == 0:
			return fails("the job's request %s gets no response, although there was no fault.", last.Label())
		case last.Status >= http.StatusInternalServerError:
			return fails("the job's request %s gets %d, although there was no fault.", last.Label(), last.Status)
		}
	}
	if len(sendings) > 0 && !succeeded {
		first := sendings[0][len(sendings[0])-1]
		reply, _ := first.Reply.Content()
		_, body, _ := strings.Cut(strings.ReplaceAll(reply, "\r", ""), "\n\n")
		return fails(
			"no request of the job succeeds, although there was no fault: %s gets %s %s",
			first.Label(),
			first.StatusText(),
			history.Truncate(strings.Join(strings.Fields(body), " "), history.MaxErrorLine),
		)
	}
	if c.hasFailedJob(h) {
		printed := c.outputExcerpt(h, func(w history.Worker) bool { return c.isJob(w) || len(w.ErrorLines()) > 0 })
		return project.NeedsInputf("the job's command fails, although there was no fault.%s%s", printed, advice)
	}
	logsError := slices.ContainsFunc(h.Workers, func(w history.Worker) bool {
		return isWorker(w) && slices.ContainsFunc(w.ErrorLines(), func(line string) bool { return !idleRun.logs(line) })
	})
	changes := planner.ChangesOf(c.job.UnderTest(h), c.heartbeatsIn(h, idleRun))
	requests := plan.RequestsOf(h)
	for _, r := range requests {
		isCaused := func(each planner.Change) bool {
			cause, _ := planner.CauseOf(each.Operation, requests)
			return cause == r
		}
		if r.Sent.IsEvent && logsError && !slices.ContainsFunc(changes, isCaused) {
			return fails(
				"the webhook %s is acknowledged, but changes nothing, and your program logs an error.",
				r.Label(),
			)
		}
	}
	return nil
}

// isJob reports whether w is the process of the --job command.
func (c *calibrator) isJob(w history.Worker) bool {
	return slices.Contains(c.job.Senders, w.Program)
}

// hasFailedJob reports whether the --job command exited with an error. This matters only in fault-free runs: a test
// script may legitimately fail when a response is late.
func (c *calibrator) hasFailedJob(h history.History) bool {
	return slices.ContainsFunc(h.Workers, func(w history.Worker) bool { return c.isJob(w) && w.Crashed() })
}

// endIfJobFailed ends the run early if the --job command has failed. If the command merely connected before the server
// had opened its port, the executor repeats the run: see project.System.AwaitPorts.
func (c *calibrator) endIfJobFailed(ctx context.Context, fx *fixture.Fixture) error {
	if decided := endIfCrashed(fx, c.isJob); decided != nil {
		return cmp.Or(fx.AwaitLatePorts(ctx), decided)
	}
	return nil
}

var digits = regexp.MustCompile(`\d+`)

// logs reports whether the idle programs log the same error line, ignoring numbers.
func (i idleBehavior) logs(line string) bool {
	return slices.ContainsFunc(slices.Concat(i.start.Workers, i.restart.Workers), func(w history.Worker) bool {
		return slices.ContainsFunc(w.ErrorLines(), func(other string) bool {
			return digits.ReplaceAllString(other, "") == digits.ReplaceAllString(line, "")
		})
	})
}

// answerAdvice suggests an --answer flag for the last response that a fake invented. The hint starts with a newline, or
// is empty.
func (c *calibrator) answerAdvice(h history.History) string {
	for _, op := range slices.Backward(h.Operations) {
		if op.Call == nil || op.Story != "" || c.system.IsStubbed(op) {
			continue
		}
		if c.system.InventsResponse(op) || op.Call.Kind == history.ReadCall && op.Access == history.Reads {
			return fmt.Sprintf(
				"\nIts last call went to a fake of %s. Does it need other fields in the response? Stub it:\n"+
					"  --answer '%s={\"…\": …}'",
				op.Server,
				c.system.Label(op),
			)
		}
	}
	return ""
}

// outputExcerpt returns the relevant output of the wanted workers' first start, for appending to an error message. It
// writes their full output to a file, and includes that path.
func (c *calibrator) outputExcerpt(h history.History, wanted func(history.Worker) bool) string {
	var shown, whole strings.Builder
	for _, w := range h.Workers {
		heading, lines := w.FailureLog()
		if w.Incarnation > 1 || len(lines) == 0 || !wanted(w) {
			continue
		}
		fmt.Fprintf(&shown, "\n%s\n  %s", heading, strings.Join(lines, "\n  "))
		fmt.Fprintf(&whole, "== %s\n%s\n", w.Worker, history.Colour.ReplaceAllString(strings.Join(w.Output, "\n"), ""))
	}
	if whole.Len() == 0 {
		return ""
	}
	// The session's own cache is emptied when calibration restarts without this job.
	cache, err := runs.CacheAt(filepath.Join(c.options.CacheKey(), "output of "+c.job.Name), 0)
	file := filepath.Join(cache.Path(), "output.txt")
	err = cmp.Or(
		err,
		os.MkdirAll(cache.Path(), 0o700),
		os.WriteFile(file, []byte(c.system.Conceal(whole.String())), 0o600),
	)
	return shown.String() + "\nFull output: " + cmp.Or(errorText(err), file)
}

func errorText(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}
