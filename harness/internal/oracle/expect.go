package oracle

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
)

// Expectation asserts how many entities of a group, such as main.orders, must have certain values at the end of a run.
// It becomes a check in the scenario that reproduces a finding.
type Expectation struct {
	Group string
	// With contains the required field values. An empty value requires an empty field, and * matches any text.
	With  compare.State
	Count int
	// OrMore makes Count a lower bound.
	OrMore bool
	// Expired also counts rows that were purged for their age, using their last values.
	Expired bool
	// Replays also counts calls that the service deduplicated by their idempotency key.
	Replays bool
	// Summed, if set, names a column whose total must equal Sum. Count is then unused.
	Summed, Sum string
}

// SumOf returns the total of the column Summed over the matching entities.
func (e Expectation) SumOf(records []*compare.Entity) string {
	return e.selection().Sum(records, e.Summed)
}

func (e Expectation) selection() entity.Selection {
	return entity.Selection{Group: e.Group, With: e.With, Expired: e.Expired}
}

// Matching returns the entities that belong to e.Group, still exist, and have the values in e.With.
func (e Expectation) Matching(entities []*compare.Entity) []*compare.Entity {
	return e.selection().In(entities)
}

func fieldsIn(entities []*compare.Entity) []string {
	var states []compare.State
	for _, f := range entities {
		states = append(states, f.States...)
	}
	return keysOf(states...)
}

// unlikeWords matches a digit, or a capital inside a word.
var unlikeWords = regexp.MustCompile(`\d|[a-z][A-Z]`)

// isRepeatable reports whether a field's final value is stable enough for a scenario to assert. The scenario reruns the
// setup, which may generate other ids. If all samples shared one setup, such ids can only be recognized by their
// appearance.
func (b *Model) isRepeatable(r *compare.Entity, name string) bool {
	const shortestID = 8
	value := r.Final()[name]
	_, isNumber := history.Number(value)
	looksLikeID := len(value) >= shortestID && !isNumber && unlikeWords.MatchString(value)
	mayBeID := looksLikeID && !strings.Contains(b.Job, value)
	return !b.IsGenerated(r.Group, name) && (!b.oneSetup || !mayBeID)
}

// holds reports whether a run meets the expectation.
func (e Expectation) holds(h history.History) bool {
	if e.Summed != "" {
		return e.SumOf(entity.AllIn(h)) == e.Sum
	}
	count := len(e.Matching(entity.AllIn(h)))
	if e.Replays {
		count = len(items.Filter(h.Calls(e.Group), func(op *history.Operation) bool { return op.Call.Accepted }))
	}
	return count == e.Count || e.OrMore && count > e.Count
}

// counting returns an assertion on how many entities of group have the field values in with, such as "1 row of
// main.orders has status paid". The expected count is taken from records.
func (b *Model) counting(records []*compare.Entity, group string, with compare.State) Expectation {
	e := Expectation{Group: group, With: with, Expired: b.Expires(group)}
	e.Count = len(b.WithoutDuplicates(b.BaselineState, e.Matching(records)))
	return e
}

func (b *Model) wholeFields(r *compare.Entity) compare.State {
	values := maps.Clone(r.Final())
	maps.DeleteFunc(values, func(name, _ string) bool {
		isOnlyInEnd := name[0] == '(' && name != compare.PathField && name != compare.BodyField
		return isOnlyInEnd || !b.isRepeatable(r, name) || b.ChangesWithoutJob(r, name)
	})
	return values
}

// keyFields returns a minimal set of values that identifies r, so that a check still holds after a fix. These are its
// state columns, or all stable values if the group also gets background inserts.
func (b *Model) keyFields(r *compare.Entity) compare.State {
	values := b.wholeFields(r)
	maps.DeleteFunc(values, func(name, _ string) bool {
		return !b.HasBackground(r.Group) && !(b.IsState(r.Group, name) && compare.IsWord(values[name]))
	})
	return values
}

// expect returns the simplest assertion that holds for the expected state but fails for the run, such as "1 order has
// status paid", or the zero value. It tries the values of want and then those of got; either may be nil. The parameter
// name is the differing field, or compare.Whole.
func (c *comparison) expect(want, got *compare.Entity, name string) Expectation {
	var choices []compare.State
	for _, r := range items.Filter([]*compare.Entity{want, got}, func(r *compare.Entity) bool { return r != nil }) {
		few := c.keyFields(r)
		if name != compare.Whole && r == want && !c.isRepeatable(r, name) && r.Final()[name] != "" {
			continue // the right value differs in each run
		}
		if name != compare.Whole {
			few = compare.State{name: r.Final()[name]}
		}
		day := history.DateOf(few[name]).Format(time.DateOnly)
		if c.IsGenerated(r.Group, name) && strings.HasPrefix(few[name], day) {
			choices = append(choices, compare.State{name: day + "*"}) // the time of day differs in each run
		}
		choices = append(choices, few, c.wholeFields(r))
	}
	subject := cmp.Or(want, got)
	if subject == nil {
		return Expectation{}
	}
	if name != compare.Whole && c.ChangesWithoutJob(subject, name) { // The final value depends on the elapsed time.
		choices = nil
		isSubject := func(r *compare.Entity) bool { return r.Group == subject.Group && r.ID == subject.ID }
		for _, r := range items.Filter(c.All, isSubject) {
			choices = append(choices, compare.State{name: r.Final()[name]})
		}
	}
	for _, with := range choices {
		e := c.counting(c.Expected.All, subject.Group, with)
		if len(e.Matching(c.All)) != e.Count {
			return e
		}
	}
	return Expectation{}
}

// Expectations returns the checks for a scenario that reproduces run. They cover the finding's subject, the job's
// calls, and the stored results that run got right. The finding may be the zero value.
func (b *Model) Expectations(run JudgedRun, finding Anomaly) (all []Expectation) {
	if finding.Expectation.Group != "" {
		all = append(all, finding.Expectation)
		all[0].OrMore = all[0].OrMore || finding.Kind != Twice && all[0].Count > 0 && b.HasDuplicate(all[0].Group)
	}
	endsLikeBaseline := !run.RunKind.extendsBaseline() &&
		!slices.Contains([]RunKind{BaselineOnly, NoJob, Decline}, run.RunKind)
	if !endsLikeBaseline || finding.Shape == Refused {
		return all
	}
	allowed := b.Baseline
	if run.RunKind == Race {
		allowed = b.Two
	}
	baseline, records := entity.AllIn(allowed), entity.AllIn(run.History)
	var others []Expectation
	for _, group := range keysOf(b.BaselineState.Groups) {
		r := b.BaselineState.Groups[group][len(b.BaselineState.Groups[group])-1]
		e := b.counting(baseline, group, b.keyFields(r))
		count := len(e.Matching(records))
		isSummed := func(name string) bool { return b.Role(r, name) == compare.Sum }
		switch {
		case b.HasVaryingCount(group) || group == finding.Expectation.Group || r.Final() == nil:
		case slices.ContainsFunc(append(r.Fields(), compare.Whole), isSummed): // a ledger's row count may vary
		case r.Call != nil && (count > 0 || finding.Kind != 0):
			e.OrMore = count > e.Count || b.mayRepeat(r) || b.HasDuplicate(group)
			all = append(all, e)
		case r.Kind == history.MessageEffect:
			e.OrMore = true
			others = append(others, e)
		case r.Kind == history.RowEffect && count == e.Count && (len(e.With) > 0 || b.IsResult(r, compare.Whole)):
			if finding.Kind == Lost && finding.Call != nil { // the usual fix adds a state, such as "mailed"
				e = b.counting(baseline, group, nil)
			}
			others = append(others, e)
		}
	}
	return append(all, others...)
}

// extendsBaseline reports whether this kind of run includes work that the baseline lacks: a second job, or later events
// of a subscription.
func (t RunKind) extendsBaseline() bool {
	return t.IsAboutSubscription() || slices.Contains([]RunKind{Interleaving, NextJob, TwoJobs, EqualAmounts}, t)
}

// mayRepeat reports whether a correct program may make a call twice after some fault.
func (b *Model) mayRepeat(call *compare.Entity) bool {
	isIdempotent := call.Final()[compare.LastField] != "" && b.Declared(call, compare.Whole) == ""
	hasNoKeys := slices.Contains(b.Known.Keyless, call.Group) || b.roleOfName(call.Group+":in-flight") == compare.Ignore
	return isIdempotent || hasNoKeys || !b.mustNotRepeat(call)
}

// mustNotRepeat reports whether a duplicate of call would be a finding.
func (b *Model) mustNotRepeat(call *compare.Entity) bool {
	return b.IsResult(call, compare.Whole) && b.Role(call, compare.Whole) != compare.AtLeastOnce
}

// twice returns the expected number of entities in the group of r after two independent jobs. If a table has 1 row
// without a job and 3 rows after one job, that is 5.
func (b *Model) twice(r *compare.Entity) Expectation {
	e := b.counting(b.BaselineState.All, r.Group, nil)
	e.Count = 2*e.Count - len(e.Matching(b.StartState.All))
	return e
}

// Discrepancy describes a mismatch between a table and a service whose totals agree in the baseline, such as
// "refunds.amount adds up to 20, but Stripe has refunded 10". Both numbers use the table's unit. It returns "" if the
// totals related to finding agree in run too.
func (b *Model) Discrepancy(run JudgedRun, finding Anomaly) string {
	if run.RunKind == Race || run.RunKind.extendsBaseline() {
		return ""
	}
	end := b.FinalStateOf(run.History)
	for _, each := range b.bookingsAbout(finding.Subject) {
		booked := b.total(b.BaselineState, each.row.Group, each.column)
		baseline := b.total(b.BaselineState, each.call.Group, each.sent)
		if !classify.IsSameAmount(booked, baseline) {
			continue
		}
		books := b.total(end, each.row.Group, each.column)
		service := b.total(end, each.call.Group, each.sent) * booked / baseline
		if math.Abs(books-service) > 1e-6 && (books != booked || finding.Kind == Twice) {
			return each.disagreement(books, service)
		}
	}
	return ""
}

// booking pairs an amount argument of a call (sent) with a column that may record it.
type booking struct {
	call, row    *compare.Entity
	sent, column string
}

// bookingsAbout pairs each amount that the baseline sends to a service with each column that may record it, such as a
// refund's amount with refunds.amount. It returns the pairs whose call or table is subject.
func (b *Model) bookingsAbout(subject string) (all []booking) {
	for _, call := range b.callsOf(b.BaselineState) {
		if slices.Contains(b.Known.Reserving, call.Group) || b.Role(call, compare.Whole) == compare.AtLeastOnce {
			continue
		}
		groups := []string{subject}
		if subject == call.Group {
			groups = keysOf(b.BaselineState.Groups)
		}
		for _, sent := range b.AmountFields(call) {
			for _, group := range groups {
				for _, column := range b.amountColumns(group) {
					all = append(all,
						booking{call: call, row: b.BaselineState.Groups[group][0], sent: sent, column: column})
				}
			}
		}
	}
	return all
}

// amountColumns returns the columns of a table that contain amounts in the baseline. Numbers inside JSON documents are
// excluded, because they are usually copies of a request.
func (b *Model) amountColumns(group string) []string {
	entities := b.BaselineState.Groups[group]
	return items.Filter(fieldsIn(entities), func(name string) bool {
		return entities[0].Kind == history.RowEffect && !strings.Contains(name, ".") && b.HoldsAmounts(group, name)
	})
}

// total sums the amounts in a field over the entities of a group, except transient and compensated ones.
func (b *Model) total(end *compare.FinalState, group, name string) (total float64) {
	for _, f := range end.Remaining(group) {
		if f.Final()[compare.UndoneField] == "" {
			total += b.AmountIn(f, name)
		}
	}
	return total
}

func (k booking) disagreement(books, service float64) string {
	verb, op := "has moved by", k.call.Call
	if k.row.Added {
		verb = "adds up to"
	}
	done := op.Call.Done
	if done == "" || op.Call.ByBuyer {
		done = "received"
	}
	return fmt.Sprintf("%s %s %.10g, but %s has %s %.10g", k.row.Name(k.column), verb, books, op.Server, done, service)
}
