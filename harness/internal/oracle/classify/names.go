// Package classify is the oracle's severity heuristic: it estimates which of a job's effects matter. [Rate] rates each
// call, table, key and column from fault-free runs, and [Severities] combines those ratings with the roles that the
// user has declared.
//
// A rating never makes package compare tolerate a difference. It orders the report, and decides between a finding and a
// question. A wrong rating can still hide a bug, because ratings also select the faults that only --all injects, and
// tell the checks which fields are amounts and states.
//
//   - severity.go defines the ratings
//   - results.go and states.go recognize a job's results and state columns
//   - amounts.go recognizes monetary amounts
//   - names.go contains the heuristics that use names
package classify

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/oracle/compare"
)

// Words in the name of a table, a column or a state.
var (
	// incidental matches data that programs write on a best-effort basis, such as a purchase in analytics_events. With
	// the job's amount, it would look like a ledger. A difference there is a question rather than a finding.
	incidental = words(`analytics telemetry thumbnails? cache pixel`)
	// bookkeeping matches the tables and keys that only count or log failures.
	bookkeeping = words(`attempt(s|ed)? tries retr(y|ies|ied) errors? exceptions? failures? version revision ` +
		`(lock|lease|claim)(e?d|s)? owner workers? pid logs? history audits? runs executions heartbeats? ` +
		`stats? metrics? sessions? tokens? cache duration elapsed`)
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

func soundsIncidental(name string) bool {
	return slices.ContainsFunc(wordsOf(name), incidental.MatchString)
}

// readingPath matches the URL paths of token, search and language model endpoints.
var readingPath = regexp.MustCompile(`(/token|/_?search|/completions|/embeddings|/moderations|/v1/responses|` +
	`/api/(chat|generate)|:(stream)?[gG]enerateContent|/model/.*/(invoke|converse))$`)

// MayRead reports whether a POST to path is probably read-only. A duplicate of such a call is reported as a question
// rather than a finding.
func MayRead(path string) bool { return readingPath.MatchString(path) }

// Failure is a sign of a failed job: a field that is set to State or, if State is empty, a queue for failed jobs.
type Failure struct {
	Name, State string
	IsInitial   bool // the record was created in this state
	isOfLibrary bool // the field belongs to a known job queue, so it describes the job's execution
}

// String returns a phrase such as "sets jobs.state to FAILED".
func (f Failure) String() string {
	if f.State == "" {
		return "puts the job into " + f.Name
	}
	return fmt.Sprintf("sets %s to %s", f.Name, f.State)
}

// fieldName matches a key in JSON or in a form.
var fieldName = regexp.MustCompile(`[\w.%\[\]-]+(\\?"\s*:|=)`)

// prose matches several words in a row, which may be URL-encoded.
var prose = regexp.MustCompile(`\w+([,:.!]?( |\+|%20)+\w+)+`)

// ComesFrom reports whether the state merely repeats a word in the values of input, the data that the job has sent. An
// example is `failed` for {"type": "sms.failed"}. Prose does not count: an email about a failed payment can fail too.
func (f Failure) ComesFrom(input string) bool {
	sent := wordsOf(prose.ReplaceAllStringFunc(fieldName.ReplaceAllString(input, "\n"), func(text string) string {
		if slices.Equal(wordsOf(text), wordsOf(f.State)) {
			return text
		}
		return ""
	}))
	isProgramsOwn := func(word string) bool { return broken.MatchString(word) && !slices.Contains(sent, word) }
	return f.State != "" && !f.isOfLibrary && !slices.ContainsFunc(wordsOf(f.State), isProgramsOwn)
}

// Failures returns the signs that the job failed in run, except those that also occur in withoutJob. builtIn contains
// the roles of the known libraries' tables and keys.
func Failures(run, withoutJob history.History, builtIn compare.Roles) []Failure {
	anyway := failuresIn(withoutJob, builtIn)
	return slices.DeleteFunc(failuresIn(run, builtIn), func(f Failure) bool { return slices.Contains(anyway, f) })
}

func failuresIn(h history.History, builtIn compare.Roles) (all []Failure) {
	for _, r := range entity.AllIn(h) {
		if r.Call != nil || r.Kind == history.FileEffect || r.Final() == nil {
			continue
		}
		all = append(all, failureStatesOf(r, builtIn)...)
		key, _, _ := strings.Cut(r.Name(compare.Whole), "[")
		keepsFailedJobs := soundsBroken(key) && !ends(key, bookkeeping)
		if r.Final()[history.DeadField] == "true" || keepsFailedJobs {
			all = append(all, Failure{Name: key})
		}
	}
	return all
}

// failureStatesOf returns the fields of a record that the run leaves in a failure state. Any updated field counts. Of a
// new record's initial values, only its outcome does: the others are data, as in notify_on = 'failure'.
func failureStatesOf(r *compare.Entity, builtIn compare.Roles) (all []Failure) {
	hasRole := func(field string) bool { return builtIn.Of(r.Place, r.Names(field)...) != "" }
	for _, field := range r.Fields() {
		value, isUpdated := r.Final()[field], r.ChangeCount(field) > 0
		if len(wordsOf(value)) > 2 || !soundsBroken(value) {
			continue
		}
		name := r.Name(compare.Whole) + "." + field
		isOutcome := ends(strings.TrimSuffix(name, compare.ValueField), outcome) // a scalar is named by its key
		if isUpdated || r.Added && isOutcome {
			isOfLibrary := hasRole(compare.Whole) || slices.ContainsFunc(r.Fields(), hasRole)
			all = append(all, Failure{Name: name, State: value, IsInitial: !isUpdated, isOfLibrary: isOfLibrary})
		}
	}
	return all
}
