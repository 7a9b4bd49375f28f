package planner

import (
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
)

// This file keeps breakpoints from matching polls. Suppose that one thread polls with "update orders set state =
// 'taken' …" while another runs "update orders set paid = true …". Both are the event "update orders", and only the
// reply reveals an empty poll. A breakpoint on the second statement's request therefore also needs a text filter.

var (
	// steadyWord matches an SQL token that is likely to be stable across runs: a name, an operator, or a placeholder.
	steadyWord = regexp.MustCompile("^([A-Za-z_.,()=<>*?`]|\"[A-Za-z_]+\"|\\$\\d+)+$")
)

// textUnlikePolls returns the shortest stable fragment of a query, such as "paid", that distinguishes it from the
// worker's polls with the same event name. It returns "" if there are no such polls, or no such fragment.
func textUnlikePolls(op *history.Operation, idle, later history.History) string {
	const mostWords = 4
	if !op.Transactional || op.Reply.Idle || op.Has(history.CommitName) {
		return ""
	}
	hasSameName := func(other *history.Operation) bool {
		return other.Worker == op.Worker && other.To == op.To && other.Command == op.Command
	}
	polls := idle.Where(func(other *history.Operation) bool {
		return hasSameName(other) && other.Reply.Idle && other.Shape() != op.Shape()
	})
	if len(polls.Operations) == 0 {
		return ""
	}
	query, _ := op.Request.Content()
	words, again := strings.Fields(history.WithoutSQLData(query)), later.Where(hasSameName)
	for length := 1; length <= mostWords; length++ {
		for from := 0; from+length <= len(words); from++ {
			part := words[from : from+length]
			text := strings.Join(part, " ")
			hasIt := func(other *history.Operation) bool { return other.Contains(text) }
			mayVary := slices.ContainsFunc(part, func(word string) bool { return !steadyWord.MatchString(word) })
			if !mayVary && !polls.Any(hasIt) && (len(again.Operations) == 0 || again.Any(hasIt)) {
				return text
			}
		}
	}
	return ""
}
