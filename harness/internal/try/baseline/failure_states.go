package baseline

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/scenario/yaml"
)

// checkOutcome returns a NeedsInput error if the application recorded a failure in the baseline run, such as the status
// `failed`. It allows a failure that --expect-failure names, or that only echoes the job's input, as for the event
// sms.failed.
func (c *calibrator) checkOutcome(baseline history.History, idleRun idleBehavior) error {
	background := idleRun.start
	if !c.job.IsAdded() {
		background = idleRun.restart
	}
	for _, failure := range classify.Failures(baseline, background, project.KnownRoles()) {
		state := strings.TrimSuffix(failure.Name+"="+failure.State, "=")
		if definition, _ := yaml.Get(c.options.Jobs, c.job.Name); slices.Contains(definition.ExpectFailure, state) {
			continue
		}
		if c.isInsertedByJob(failure) {
			continue
		}
		if failure.ComesFrom(c.dataSentIn(baseline)) {
			note := "your worker " + failure.String() + ". The job sends that word, so this counts as its result"
			if !slices.Contains(c.remarks.Notes, note) {
				c.remarks.Notes = append(c.remarks.Notes, note)
				c.logf("%s", note)
			}
			continue
		}
		advice := cmp.Or(c.jobAdvice(baseline), "\nGive a job that succeeds with --job") +
			"\nOr is that the job's purpose? Then add:  --expect-failure '" + c.job.Prefix(": ") + state + "'"
		isWorker := func(w history.Worker) bool { return !slices.Contains(c.job.Senders, w.Program) }
		const format = "your worker %s, although there was no fault.%s%s"
		return project.NeedsInputf(format, failure, c.outputExcerpt(baseline, isWorker), advice)
	}
	return nil
}

// isInsertedByJob reports whether the job's own SQL creates the row in that state. lostreply generates such a row for a
// worker that polls for failed payments.
func (c *calibrator) isInsertedByJob(failure classify.Failure) bool {
	statement := c.job.SQL[0]
	isMissing := func(identifier string) bool { return !strings.Contains(statement, identifier) }
	namesColumn := !slices.ContainsFunc(strings.Split(failure.Name, "."), isMissing)
	return failure.IsInitial && namesColumn && strings.Contains(statement, "'"+failure.State+"'")
}

var sqlLiteral = regexp.MustCompile(`'[^']*'`)

// dataSentIn returns the data that the user's job submitted in h. That excludes its command line, URL paths and column
// names: neither `curl --fail` nor /retry-failed asks for a failure.
func (c *calibrator) dataSentIn(h history.History) string {
	var data []string
	if c.job.Guessed == "" {
		data = sqlLiteral.FindAllString(c.job.SQL[0], -1)
	}
	for _, op := range h.Operations {
		isSender := func(w history.Worker) bool { return w.WorkerID == op.WorkerID && c.isJob(w) }
		if !slices.ContainsFunc(h.Workers, isSender) {
			continue
		}
		switch request, _ := op.Request.Content(); {
		case op.Sent != nil:
			_, query, _ := strings.Cut(op.Sent.URL, "?")
			data = append(data, query, op.Sent.Body)
		case op.Kind != history.Query || !op.MayChange():
		case op.Transactional:
			data = append(data, sqlLiteral.FindAllString(request, -1)...)
		default:
			data = append(data, request)
		}
	}
	return strings.Join(data, "\n")
}
