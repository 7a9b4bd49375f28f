package try

import (
	"maps"
	"regexp"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/store/postgres"
)

// pollVerb matches the verb of a statement that may be a poll.
var pollVerb = regexp.MustCompile(`^(select|update|delete|with-\w+)$`)

// emptyReply matches a one-row reply that means "nothing", such as a count of 0.
var emptyReply = regexp.MustCompile(`^.*\n((0|f|false|null) *)+\nSELECT 1\s*$`)

// emptyPollTable returns the table of the reply to an empty poll; empty for any other reply.
func emptyPollTable(e history.Event) string {
	if !e.Transactional || len(e.Then) > 0 || !pollVerb.MatchString(e.Verb) || !e.Idle && !emptyReply.MatchString(e.Text) {
		return ""
	}
	return e.Object
}

// polledTables returns the tables that had empty polls, the most frequent first. Names are spelled as in r.columns.
func (r *observation) polledTables() []string {
	counts := map[string]int{}
	var tables []string
	for _, e := range r.result.History.Replies() {
		table := emptyPollTable(e)
		if table == "" {
			continue
		}
		if counts[table]++; counts[table] == 1 {
			tables = append(tables, table)
		}
	}
	slices.SortStableFunc(tables, func(a, b string) int { return counts[b] - counts[a] })
	for i, table := range tables {
		for _, known := range tablesOf(r.columns) {
			if namesTable(known, table) {
				tables[i] = known
			}
		}
	}
	return tables
}

// polledCall returns the read that the workers repeated most, and its service. Both are empty if no read was repeated.
func (r *observation) polledCall() (call, service string) {
	counts, most := map[string]int{}, 1
	for _, e := range r.result.History.Replies() {
		if e.Kind != history.ServiceCall || e.MayChange() || len(e.Names) == 0 {
			continue
		}
		if counts[e.Label()]++; counts[e.Label()] > most {
			most, call, service = counts[e.Label()], e.Label(), e.To
		}
	}
	return call, service
}

// getsWorkFrom reports whether the workers got a job from the call `poll`. The sign is an action (a write, or a call
// with an effect) that stops while the polls go on. A heartbeat would keep coming between the polls.
func (r *observation) getsWorkFrom(poll string) bool {
	pollsSince := map[string]int{} // by action: how many polls followed it
	for _, each := range r.points(nil) {
		pollsSince[each.label] = 0
	}
	for _, e := range r.result.History.Events() {
		if _, isAction := pollsSince[e.Label()]; isAction {
			pollsSince[e.Label()] = 0
		} else if e.Label() == poll && e.Phase == history.Reply {
			for label := range pollsSince {
				pollsSince[label]++
			}
		}
	}
	return slices.ContainsFunc(slices.Collect(maps.Values(pollsSince)), func(count int) bool { return count > 1 })
}

// wantedValues returns the values that a row must have for the worker to find it. They come from the statement that
// found nothing most often in this table.
func (r *observation) wantedValues(table string) postgres.Conditions {
	most, label := 0, ""
	counts := map[string]int{}
	for _, e := range r.result.History.Replies() {
		if namesTable(table, emptyPollTable(e)) {
			if counts[e.Label()]++; counts[e.Label()] > most {
				most, label = counts[e.Label()], e.Label()
			}
		}
	}
	return r.pollConditions[label]
}
