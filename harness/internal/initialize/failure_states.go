package initialize

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/initialize/draft"
	"lostreply/harness/internal/initialize/project"
	"lostreply/harness/scenario/yaml"
)

// This file recognizes a job that the application has recorded as failed. Its draft would demand that failure. Names
// are all that tells, so the user can override the result with --expect-failure.

// checkOutcome returns a NeedsInput error if a job's run saves a failure, such as the status `failed`. It allows a
// failure that --expect-failure names, or that only echoes the job's input, as for the event sms.failed.
func (s *session) checkOutcome(job draft.Job) error {
	anyway := failuresIn(s.idle.start)
	if !job.IsAdded() {
		anyway = failuresIn(s.idle.restart)
	}
	if len(job.After) > 0 {
		anyway = append(anyway, failuresIn(job.After[len(job.After)-1].Run)...)
	}
	definition, _ := yaml.Get(s.system.Jobs, job.Name)
	var phrases, flags []string
	for _, each := range failuresIn(job.Run) {
		state := strings.TrimSuffix(each.name+"="+each.state, "=")
		flag := "--expect-failure '" + prefixOf(job.Name) + state + "'"
		switch {
		case slices.Contains(anyway, each), slices.Contains(definition.ExpectFailure, state), each.isInsertedBy(job):
		case each.comesFrom(dataSentBy(job)):
			s.note(fmt.Sprintf("your worker %s. The job sends that word, so this counts as its result", each))
		case !slices.Contains(flags, flag):
			phrases, flags = append(phrases, each.String()), append(flags, flag)
		}
	}
	if len(flags) == 0 {
		return nil
	}
	advice := cmp.Or(s.jobAdvice(job, job.Run), "\nGive a job that succeeds with --job") +
		"\nOr is that the job's purpose? Then add:  " + strings.Join(flags, " ")
	const format = "your worker %s, although there was no fault.%s%s"
	return project.NeedsInputf(format, strings.Join(phrases, " and "), s.outputExcerpt(job.Run, programsOf(job)), advice)
}

// isInsertedBy reports whether the job's own SQL creates the row in that state. lostreply generates such a row for a
// worker that polls for failed payments.
func (f failure) isInsertedBy(job draft.Job) bool {
	statement := job.SQL[0]
	isMissing := func(identifier string) bool { return !strings.Contains(statement, identifier) }
	namesColumn := !slices.ContainsFunc(strings.Split(f.name, "."), isMissing)
	return f.isInitial && namesColumn && strings.Contains(statement, "'"+f.state+"'")
}

var sqlLiteral = regexp.MustCompile(`'[^']*'`)

// dataSentBy returns the data that a job has submitted. That excludes its command line, URL paths and column
// names: neither `curl --fail` nor /retry-failed asks for a failure.
func dataSentBy(job draft.Job) string {
	h := job.Run
	var data []string
	if job.Guessed == "" {
		data = sqlLiteral.FindAllString(job.SQL[0], -1)
	}
	for _, op := range h.Operations {
		isSender := func(w history.Worker) bool { return w.WorkerID == op.WorkerID && commandOf(job)(w) }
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

// Words in the name of a table, a column or a state.
var (
	// bookkeeping matches the tables and keys that only count or log failures.
	bookkeeping = words(`attempt(s|ed)? tries retr(y|ies|ied) errors? exceptions? failures? logs? history audits? ` +
		`runs executions stats? metrics?`)
	// broken matches failure states. Unlike "cancelled", they are never the intended result of a job.
	broken = words(`fail(ed|ure)? error(ed)? dead`)
	// outcome matches the fields that say how the work on a record ended.
	outcome = words(`status state result outcome`)
)

func words(patterns string) *regexp.Regexp {
	return regexp.MustCompile(`^(` + strings.Join(strings.Fields(patterns), "|") + `)$`)
}

var (
	hump = regexp.MustCompile(`([a-z])([A-Z])`)
	word = regexp.MustCompile(`[a-z]+`)
)

func wordsOf(name string) []string {
	return word.FindAllString(strings.ToLower(hump.ReplaceAllString(name, "$1 $2")), -1)
}

// ends reports whether the last word of name matches words. The last word determines the meaning: payment_attempts are
// attempts, but lease_payments are payments.
func ends(name string, words *regexp.Regexp) bool {
	all := wordsOf(name)
	return len(all) > 0 && words.MatchString(all[len(all)-1])
}

// soundsBroken reports whether text contains a word such as "failed" or "dead".
func soundsBroken(text string) bool { return slices.ContainsFunc(wordsOf(text), broken.MatchString) }

// failure is a sign of a failed job: a field that is set to state or, if state is empty, a queue for failed jobs.
type failure struct {
	name, state string
	isInitial   bool // the record was created in this state
}

// String returns a phrase such as "sets jobs.state to FAILED".
func (f failure) String() string {
	if f.state == "" {
		return "puts the job into " + f.name
	}
	return fmt.Sprintf("sets %s to %s", f.name, f.state)
}

// fieldName matches a key in JSON or in a form.
var fieldName = regexp.MustCompile(`[\w.%\[\]-]+(\\?"\s*:|=)`)

// prose matches several words in a row, which may be URL-encoded.
var prose = regexp.MustCompile(`\w+([,:.!]?( |\+|%20)+\w+)+`)

// comesFrom reports whether the state merely repeats a word in the values of input, the data that the job has sent. An
// example is `failed` for {"type": "sms.failed"}. Prose does not count: an email about a failed payment can fail too.
func (f failure) comesFrom(input string) bool {
	sent := wordsOf(prose.ReplaceAllStringFunc(fieldName.ReplaceAllString(input, "\n"), func(text string) string {
		if slices.Equal(wordsOf(text), wordsOf(f.state)) {
			return text
		}
		return ""
	}))
	isProgramsOwn := func(word string) bool { return broken.MatchString(word) && !slices.Contains(sent, word) }
	return f.state != "" && !slices.ContainsFunc(wordsOf(f.state), isProgramsOwn)
}

func failuresIn(h history.History) (all []failure) {
	for _, r := range entity.AllIn(h) {
		if r.Call != nil || r.Kind == history.FileEffect || r.Final() == nil {
			continue
		}
		all = append(all, failureStatesOf(r)...)
		key, _, _ := strings.Cut(r.Name(entity.Whole), "[")
		keepsFailedJobs := soundsBroken(key) && !ends(key, bookkeeping)
		if r.Final()[history.DeadField] == "true" || keepsFailedJobs {
			all = append(all, failure{name: key})
		}
	}
	return all
}

// failureStatesOf returns the fields of a record that the run leaves in a failure state. Any updated field counts. Of a
// new record's initial values, only its outcome does: the others are data, as in notify_on = 'failure'.
func failureStatesOf(r *entity.Entity) (all []failure) {
	for _, field := range r.Fields() {
		value, isUpdated := r.Final()[field], r.ChangeCount(field) > 0
		if len(wordsOf(value)) > 2 || !soundsBroken(value) {
			continue
		}
		name := r.Name(entity.Whole) + "." + field
		isOutcome := ends(strings.TrimSuffix(name, history.ValueField), outcome) // a scalar is named by its key
		if isUpdated || r.Added && isOutcome {
			all = append(all, failure{name: name, state: value, isInitial: !isUpdated})
		}
	}
	return all
}
