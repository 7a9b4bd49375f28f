package try

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
)

// NeedsInput is the error of Run when it can't find something out by itself. Its text says what the caller must add.
type NeedsInput struct{ error }

func needsInputf(format string, arguments ...any) error {
	return NeedsInput{fmt.Errorf(format, arguments...)}
}

// learn finds out which services the workers call, what gives the workers something to do, and what they then do.
func (t *trial) learn(ctx context.Context) error {
	first, err := t.runAndAddFakes(ctx, job{})
	if err != nil {
		return err
	}
	for i := range t.system.programs {
		p := &t.system.programs[i]
		p.listens = slices.Contains(first.listening, p.name)
		t.job.sendsRequest = t.job.sendsRequest || p.listens && t.job.command
	}
	if err := t.saveSystem(); err != nil {
		return err
	}
	t.beforeNoJobRun = t.runWithoutFault(ctx, job{}) // starts no worker
	if err := t.checkSeededJobs(ctx, &first); err != nil {
		return err
	}
	if t.job.isEmpty() && first.ranOnce() {
		t.jobNoun, t.jobRun = "run", first
		return nil
	}
	if t.job.isEmpty() {
		if err := t.findJob(&first); err != nil {
			return err
		}
	}
	if t.job.isEmpty() { // the workers get their work from a service, so they already had some
		t.jobRun = first
	} else {
		t.learnHeartbeats(ctx, first)
		if t.jobRun, err = t.runAndAddFakes(ctx, t.job); err != nil {
			return err
		}
	}
	t.cronWorkers = t.jobRun.ended()
	return nil
}

// ranOnce reports whether all programs exited with status 0 and saved something. Each run then counts as one job.
func (r *observation) ranOnce() bool {
	for _, worker := range r.result.History.Workers {
		if !worker.Succeeded() {
			return false
		}
	}
	return len(r.points(nil)) > 0
}

// maxHosts bounds how often a run is repeated because a program called a new service.
const maxHosts = 20

// runAndAddFakes runs the workers again and again, until each service that they call has a fake.
func (t *trial) runAndAddFakes(ctx context.Context, work job) (observation, error) {
	for range maxHosts {
		r := t.runWithoutFault(ctx, work, t.workers()...)
		if ctx.Err() != nil {
			return r, context.Cause(ctx)
		}
		t.publishSchema(r.columns)
		if problem := r.problem(); problem != "" {
			return r, needsInputf("%s%s", problem, t.rowAdvice(problem))
		}
		system := t.loadedSystem()
		if err := t.addNewServices(&r); err != nil {
			return r, err
		}
		if t.loadedSystem() == system {
			if name, lines := r.firstFailure(); name != "" {
				return r, needsInputf("%s ended with an error, although there was no fault:\n  %s%s", name,
					strings.Join(lines, "\n  "), cmp.Or(t.setupAdvice(lines), t.answerAdvice(&r, name)))
			}
			return r, nil
		}
	}
	return observation{}, needsInputf("your worker calls more than %d hosts, which is too many for `try`", maxHosts)
}

// valuesClause matches the values in a statement that adds a row.
var valuesClause = regexp.MustCompile(`(?s) (default values|values \(.*\))$`)

// rowAdvice asks the user for a --job if the database refused the row that try made up. try can't guess what a
// constraint or a trigger wants.
func (t *trial) rowAdvice(problem string) string {
	if len(t.Jobs) > 0 || len(t.job.sql) == 0 || !strings.HasPrefix(problem, "sql: ") {
		return ""
	}
	var statements []string
	for _, each := range t.job.sql {
		statements = append(statements, valuesClause.ReplaceAllString(each, " values (…)"))
	}
	return fmt.Sprintf("\nlostreply could not generate a row for table %s. Say how to add one:\n  --job \"%s\"",
		t.jobTable, strings.Join(statements, "; "))
}

// noTable matches PostgreSQL's error for a table that does not exist.
var noTable = regexp.MustCompile(`(?i)(relation|table|schema) .*does not exist`)

func (t *trial) setupAdvice(lines []string) string {
	if t.system.setup || !noTable.MatchString(strings.Join(lines, "\n")) {
		return ""
	}
	return "\nThe database is empty. Say how to create its tables: --setup 'npm run migrate'"
}

// answerAdvice asks for the answer to a worker's last call, if the fake had to make one up.
func (t *trial) answerAdvice(r *observation, worker string) string {
	for _, e := range slices.Backward(r.result.History.Events()) {
		if e.Worker != worker || e.Kind != history.ServiceCall || len(e.Names) == 0 {
			continue
		}
		if isReadyMade(e.To) {
			break
		}
		return fmt.Sprintf("\nIts last call went to a fake of %s. Does it need other fields in the reply? Give them:\n"+
			"  --answer '%s={\"…\": …}'", e.Server, e.Verb+" "+pathPattern(e.Object))
	}
	return ""
}
