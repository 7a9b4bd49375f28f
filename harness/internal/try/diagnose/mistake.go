// Package diagnose identifies the bug pattern behind an anomaly, such as a lost update. The oracle decides whether a
// run has an anomaly; [Diagnose] then examines the run's operations, without knowing which kind of fault was planned.
// The result is a [Diagnosis], a plain value that package render turns into text.
//
// Each [Mistake] has its own file with one pattern, one Why, one Fix, and its `lostreply explain` page. The patterns
// share the analysis in run.go, duplicate.go (duplicated work), loss.go (missing work) and race.go (concurrent work).
package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
)

// Mistake is a named bug pattern, such as lost-update.
type Mistake struct {
	// Name must stay stable, because it is part of the finding names in users' files.
	Name string
	// Why and Fix are templates for the user. $subject, $other, $missing, $column and $keyPlace stand for the fields of
	// the Diagnosis, $service for the server of its Subject, $receiver for the program that gets that request or
	// message, and $job for a noun such as "order".
	Why, Fix string
	// pattern returns a diagnosis if the run has the sequence of operations that defines this mistake, or else nil.
	pattern func(r *analysis) *Diagnosis
	// scope is the set of runs to which pattern applies. The default is faultedJob.
	scope scope
	// alsoFixes names the mistakes that this mistake's fix also removes, if they affect the same call or table.
	alsoFixes []string
	// LosesOrDuplicates is true if the mistake can both lose and duplicate work. Each gets its own finding.
	LosesOrDuplicates bool
	// IsPerSubject is true if each affected table needs its own fix, and so gets its own finding. Duplicated work is
	// always reported that way.
	IsPerSubject bool
	Page
}

// scope is the kind of run in which a Mistake can be detected, such as a run with an injected fault. In other kinds of
// run, its detection would give false matches.
type scope int

const (
	faultedJob       scope = 1 << iota // a job runs with a fault or a race
	interleavedJobs                    // two different jobs run concurrently
	nextJob                            // a second job is submitted after the fault
	subscriptionLife                   // a subscription is billed or ends, without a fault
)

func scopeOf(test oracle.RunKind, anomaly oracle.Anomaly) scope {
	isAboutFirstJob := anomaly.Check == compare.Rejected
	switch {
	case test == oracle.NextJob && !isAboutFirstJob:
		return nextJob
	case test == oracle.Interleaving:
		return interleavedJobs
	case test.IsAboutSubscription():
		return subscriptionLife
	}
	return faultedJob
}

// All lists every known mistake. The order does not affect a diagnosis: see precedence.
var All = []Mistake{
	noIdempotencyKey, newKeyPerAttempt, sharedKey, blindRetry, noDeduplication, noCheckpoint,
	checkThenAct, lostUpdate, expiredLease, assumedOrder, publishBeforeCommit,
	dualWrite, splitTransaction, earlyAck, orphanedJob,
	swallowedError, noRetry, noTimeout, unknownAsFailure, uncheckedPayment, poisonJob,
	uncheckedSubscription, orphanedSubscription,
}

// precedence decides which mistake is reported if several patterns match one anomaly. For example, two workers both
// find an order unpaid, and charge it without an idempotency key. That is also check-then-act, but a key fixes more
// cases.
var precedence = []struct{ winners, losers []Mistake }{
	{ // a stable key makes a duplicate call harmless, whatever caused it
		winners: []Mistake{noIdempotencyKey, newKeyPerAttempt},
		losers:  []Mistake{blindRetry, noCheckpoint, noDeduplication, expiredLease, checkThenAct},
	},
	// A program can't record a success whose response it never received.
	{winners: []Mistake{blindRetry}, losers: []Mistake{noCheckpoint, noDeduplication}},
	// Deduplicating whole requests does not help if a request is interrupted between its calls.
	{winners: []Mistake{noCheckpoint}, losers: []Mistake{noDeduplication}},
	// These are more specific explanations of the same race.
	{
		winners: []Mistake{noDeduplication, expiredLease, lostUpdate, publishBeforeCommit},
		losers:  []Mistake{checkThenAct},
	},
	{winners: []Mistake{lostUpdate}, losers: []Mistake{publishBeforeCommit}},
	// A half-finished job would be completed if it were redelivered.
	{winners: []Mistake{earlyAck}, losers: []Mistake{orphanedJob}},
	{winners: []Mistake{earlyAck, orphanedJob}, losers: []Mistake{dualWrite, splitTransaction}},
	// Once some of the writes are committed, error handling comes too late.
	{winners: []Mistake{splitTransaction}, losers: []Mistake{noRetry, unknownAsFailure}},
	{winners: []Mistake{swallowedError}, losers: []Mistake{noRetry}},
}

// losesTo reports whether other takes precedence over m.
func (m Mistake) losesTo(other Mistake) bool {
	for _, each := range precedence {
		if slices.ContainsFunc(each.winners, other.is) && slices.ContainsFunc(each.losers, m.is) {
			return true
		}
	}
	return false
}

func (m Mistake) is(other Mistake) bool { return m.Name == other.Name }

// Named looks up a mistake by its name, such as "lost-update".
func Named(name string) (_ Mistake, exists bool) {
	at := slices.IndexFunc(All, func(m Mistake) bool { return m.Name == name })
	if at < 0 {
		return Mistake{}, false
	}
	return All[at], true
}

// AlsoFixes reports whether the fix for the mistake name also removes the mistake other. For example, an idempotency
// key protects a charge from a concurrent worker as well as from a restart.
func AlsoFixes(name, other string) bool {
	m, _ := Named(name)
	return slices.Contains(m.alsoFixes, other)
}

// FixesRaces reports whether the fix for the named mistake also makes the work safe against a concurrent attempt.
func FixesRaces(name string) bool { return AlsoFixes(name, checkThenAct.Name) }

// IsSame reports whether two mistakes that were found at the same statement are one bug. A write based on a stale read
// can appear as lost-update in one run and as check-then-act in another, and one lock fixes both.
func IsSame(name, other string) bool {
	return name != "" && (name == other || NeedsLock(name) && NeedsLock(other))
}

// NeedsLock reports whether the named mistake is a race that one lock fixes, whatever anomalies it causes.
func NeedsLock(name string) bool { return name == lostUpdate.Name || name == checkThenAct.Name }

// Diagnose explains one anomaly of a run. It returns the zero Diagnosis if no pattern matches, or if several match and
// precedence does not single one out, because a wrong fix is worse than none.
func Diagnose(input Run, anomaly oracle.Anomaly) Diagnosis {
	if anomaly.Shape == oracle.Mismatched || anomaly.Topic == oracle.AboutInstead { // nothing lost or duplicated
		return Diagnosis{}
	}
	r := newAnalysis(input, anomaly)
	var claimants []Mistake
	diagnoses := map[string]Diagnosis{}
	for _, m := range All {
		if cmp.Or(m.scope, faultedJob)&scopeOf(r.RunKind, anomaly) == 0 {
			continue
		}
		if d := m.pattern(r); d != nil {
			d.Mistake = m.Name
			claimants, diagnoses[m.Name] = append(claimants, m), *d
		}
	}
	winners := items.Filter(claimants, func(m Mistake) bool { return !slices.ContainsFunc(claimants, m.losesTo) })
	if len(winners) != 1 {
		return Diagnosis{}
	}
	return diagnoses[winners[0].Name]
}

// Page is the documentation of a mistake, as `lostreply explain` prints it.
type Page struct {
	// Summary is a one-line description. Text explains what goes wrong and how to fix it.
	Summary, Text string
	// Case is the directory of a benchmark case. Broken and Fixed quote its programs, so the fix is known to work.
	Case, Broken, Fixed string
	// Incident cites a public report of this mistake: one sentence and a URL.
	Incident string
}

// Markdown formats the mistake's page as Markdown that is also readable in a terminal.
func (m Mistake) Markdown() string {
	code := func(text string) string { return "    " + strings.ReplaceAll(strings.Trim(text, "\n"), "\n", "\n    ") }
	return fmt.Sprintf("## %s\n\n%s\n\nBroken:\n\n%s\n\nFixed:\n\n%s\n\nReal incident: %s\n",
		m.Name, strings.TrimSpace(m.Text), code(m.Broken), code(m.Fixed), strings.TrimSpace(m.Incident))
}
