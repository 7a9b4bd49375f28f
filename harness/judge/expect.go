package judge

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"lostreply/harness/history"
)

// Expectation says how many records of a group must be left at the end of a run, with certain values. A saved scenario
// has a check for each.
type Expectation struct {
	Group string
	// With has the values. An empty one means that the field must have none.
	With  State
	Count int
	// OrMore allows more records than Count.
	OrMore bool
	// Expired counts the rows that have expired too, with their last values.
	Expired bool
	// Replays counts a call again if its service has ignored it because of its key.
	Replays bool
	// Summed is a column, or empty. Its Sum then counts in place of the number of records.
	Summed, Sum string
}

// SumOf adds up the column Summed in the records that match.
func (e Expectation) SumOf(records []*Record) string {
	total := 0.0
	for _, r := range e.Matching(records) {
		value, _ := number(r.Final()[e.Summed])
		total = rounded(total + value)
	}
	return numberText(total)
}

// Matching returns the records that the expectation counts.
func (e Expectation) Matching(records []*Record) []*Record {
	return filter(withExpired(records, map[string]bool{e.Group: e.Expired}), func(r *Record) bool {
		return r.Group == e.Group && r.Final() != nil &&
			!slices.ContainsFunc(keysOf(e.With), func(field string) bool { return r.Final()[field] != e.With[field] })
	})
}

// Holds reports whether a run meets the expectation.
func (e Expectation) Holds(h history.History) bool {
	if e.Summed != "" {
		return e.SumOf(Records(h)) == e.Sum
	}
	count := len(e.Matching(Records(h)))
	if e.Replays {
		count = len(filter(h.Calls(e.Group), func(op *history.Operation) bool { return op.Call.Accepted }))
	}
	return count == e.Count || e.OrMore && count > e.Count
}

// counting expects as many records with these values as there are among some.
func (b *Model) counting(records []*Record, group string, with State) Expectation {
	e := Expectation{Group: group, With: with, Expired: b.expiring[group]}
	e.Count = len(e.Matching(records))
	return e
}

func (b *Model) wholeFields(r *Record) State {
	values := maps.Clone(r.Final())
	maps.DeleteFunc(values, func(name, _ string) bool { return !b.isRepeatable(r, name) || b.background.moves(r, name) })
	return values
}

// keyFields returns few values of a record, so that a check survives a fix: its states. If the background has records
// of the same group, it returns all that tell the two apart.
func (b *Model) keyFields(r *Record) State {
	values := b.wholeFields(r)
	maps.DeleteFunc(values, func(name, _ string) bool {
		return b.background.added[r.Group] == nil && !(b.states[field{r.Group, name}] && isWord(values[name]))
	})
	return values
}

// expect returns the simplest expectation that holds for the allowed end, and not for the run. It is about the right
// record or else about the wrong one, either of which may be nil, and about a field if one is named.
func (c *comparison) expect(want, got *Record, name string) Expectation {
	var choices []State
	for _, r := range filter([]*Record{want, got}, func(r *Record) bool { return r != nil }) {
		few := c.keyFields(r)
		if name != "" && r == want && !c.isRepeatable(r, name) && r.Final()[name] != "" {
			continue // the right value differs in each run
		}
		if name != "" {
			few = State{name: r.Final()[name]}
		}
		choices = append(choices, few, c.wholeFields(r))
	}
	subject := got
	if want != nil {
		subject = want
	}
	if name != "" && c.background.moves(subject, name) { // its last value depends on the time that has passed
		choices = nil
		for _, r := range filter(c.records[1], func(r *Record) bool { return r.Group == subject.Group && r.id == subject.id }) {
			choices = append(choices, State{name: r.Final()[name]})
		}
	}
	for _, with := range choices {
		e := c.counting(c.records[0], subject.Group, with)
		if len(e.Matching(c.records[1])) != e.Count {
			return e
		}
	}
	return Expectation{}
}

// Expectations returns what a saved scenario checks: the subject of a finding, the calls, and the results in the stores
// that this run has left too. The finding may be the zero value.
func (b *Model) Expectations(run TestRun, finding Difference) (all []Expectation) {
	if finding.Expectation.Group != "" {
		all = append(all, finding.Expectation)
	}
	allowed := b.Baseline
	switch {
	case run.Test == Alone || run.Test == TwoJobs || run.Test == Twins || run.Test == NoJob || run.Test == Decline || finding.Shape == Refused:
		return all
	case run.Test == Race:
		allowed = b.Two
	}
	baseline, records := Records(allowed), Records(run.History)
	var others []Expectation
	for _, group := range keysOf(b.baseline) {
		r := b.baseline[group][len(b.baseline[group])-1]
		e := b.counting(baseline, group, b.keyFields(r))
		count := len(e.Matching(records))
		switch {
		case b.uneven[group] || group == finding.Expectation.Group || r.Final() == nil:
		case slices.ContainsFunc(append(fieldsOf(r), ""), func(name string) bool { return b.given(r, name) == Sum }): // it may have any number of rows
		case r.call != nil && (count > 0 || finding.Kind != 0):
			e.OrMore = count > e.Count || slices.Contains(b.Known.Keyless, group) || b.Known.of("", group+":in-flight") == Ignore || b.roleOfCall(r) != Result
			all = append(all, e)
		case r.kind == history.MessageEffect:
			e.OrMore = true
			others = append(others, e)
		case r.kind == history.RowEffect && count == e.Count && (len(e.With) > 0 || b.roleOfRecord(r) == Result):
			if finding.Kind == Lost && finding.Call != nil { // the usual fix adds a state, such as "mailed"
				e = b.counting(baseline, group, nil)
			}
			others = append(others, e)
		}
	}
	return append(all, others...)
}

// twice expects the records like r that two jobs leave, if each has its own.
func (b *Model) twice(r *Record) Expectation {
	e := b.counting(Records(b.Baseline), r.Group, nil)
	e.Count = 2*e.Count - len(e.Matching(Records(b.Start)))
	return e
}

// SecondJob returns what a second job adds to the expectations about calls and rows, as far as the run with two jobs
// bears that out.
func (b *Model) SecondJob(first []Expectation) (second []Expectation) {
	for _, each := range first {
		records := b.baseline[each.Group]
		if len(records) == 0 || !records[0].added || each.Summed != "" || b.background.added[each.Group] != nil {
			continue
		}
		e := b.twice(records[0])
		if e.Count > 0 && e.Holds(b.Two) && (records[0].call != nil || len(records[0].states) == 1) {
			e.OrMore = each.OrMore
			second = append(second, e)
		}
	}
	return second
}

// Books says how a table and a service disagree at the end of a run about an amount that both have in the baseline:
// "refunds.amount adds up to 20, but Stripe has refunded 10". It is empty if they agree. Both are in the table's unit.
func (b *Model) Books(run TestRun, finding Difference) string {
	sum := func(end groups, group, name string) (total float64) {
		for _, r := range lasting(end[group]) {
			total += b.amountIn(r, name)
		}
		return total
	}
	end := b.end(run.History)
	for _, call := range b.callsOf(b.baseline) {
		for _, sent := range b.amountFields(call) {
			for _, group := range append([]string{finding.Subject}, keysOf(b.baseline)...) {
				// A number inside a document is a copy of the call, and no account of it.
				for _, name := range filter(fieldsOf(b.baseline[group]...), func(name string) bool { return !strings.Contains(name, ".") }) {
					r, booked, baseline := b.baseline[group][0], sum(b.baseline, group, name), sum(b.baseline, call.Group, sent)
					if run.Test == Race || run.Test == TwoJobs || run.Test == Twins || slices.Contains(b.Known.Reserving, call.Group) || b.roleOfCall(call) == AtLeastOnce || r.kind != history.RowEffect ||
						!b.HoldsAmounts(group, name) || !sameAmount(booked, baseline) || finding.Subject != group && finding.Subject != call.Group {
						continue
					}
					books, service := sum(end, group, name), sum(end, call.Group, sent)*booked/baseline
					if math.Abs(books-service) > precision && (books != booked || finding.Kind == Twice) {
						done := call.call.Call.Done
						if done == "" || call.call.Call.ByBuyer {
							done = "got"
						}
						return fmt.Sprintf("%s %s %.10g, but %s has %s %.10g", r.nameOf(name),
							map[bool]string{true: "adds up to", false: "has moved by"}[r.added], books, call.call.Server,
							done, service)
					}
				}
			}
		}
	}
	return ""
}
