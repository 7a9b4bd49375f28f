package check_test

import (
	"regexp"
	"testing"

	"lostreply/harness/check"
)

func push(requests, sends int64) check.Table {
	table := tableOf("key")
	for range requests {
		table.Rows = append(table.Rows, []any{"ntf-task-1"})
	}
	table.Counts = []check.NamedCount{{Name: "requests", Number: requests}, {Name: "effects", Number: sends}}
	return table
}

func TestCount(t *testing.T) {
	runCases(t, []comparisonCase{
		{"holds", "attempts", outcomes("A", "B"), expecting(check.RowCount(exactly(2))),
			"ok   attempts (expected=2, actual=2)\n"},
		{"fails and shows the rows", "attempts", outcomes("A", "B"), expecting(check.RowCount(exactly(1))), `
FAIL attempts (expected=1, actual=2)
     row 1: {outcome: A}
     row 2: {outcome: B}
`},
		{
			"a journal's counts",
			"push",
			push(2, 1),
			expecting(
				check.JournalCounts{{Name: "requests", Number: exactly(2)}, {Name: "effects", Number: exactly(1)}},
			),
			`
ok   push requests (expected=2, actual=2)
ok   push effects (expected=1, actual=1)
`,
		},
		{"one of a journal's counts fails", "push", push(1, 2),
			expecting(check.JournalCounts{{Name: "effects", Number: exactly(1)}}), `
FAIL push effects (expected=1, actual=2)
     row 1: {key: ntf-task-1}
`},
		{"a misspelt count", "push", push(1, 1),
			expecting(check.JournalCounts{{Name: "effect", Number: exactly(1)}}), `
INCONCLUSIVE push effect (expected=1, actual=no such count)
     unknown count "effect": did you mean "effects"? valid: effects, requests
`},
	})
}

func TestMatches(t *testing.T) {
	pattern := func(source string) check.Expectation {
		return expecting(check.Matches{Pattern: regexp.MustCompile(source)})
	}
	runCases(t, []comparisonCase{
		{"holds", "ids", outcomes("push-msg-0026", "push-msg-0027"), pattern(`^push-msg-\d{4}$`),
			`ok   ids (expected=/^push-msg-\d{4}$/, actual=[push-msg-0026, push-msg-0027])` + "\n"},
		{"one fails", "ids", outcomes("push-msg-0026", "sms-1"), pattern(`^push`), `
FAIL ids (expected=/^push/, actual=[push-msg-0026, sms-1])
     at 2: sms-1 does not match
`},
		{"null matches nothing", "ids", outcomes(nil), pattern(`.*`),
			"FAIL ids (expected=/.*/, actual=null)\n"},
		{"a number as it is printed", "ids", outcomes(int64(17)), pattern(`^1`),
			"ok   ids (expected=/^1/, actual=17)\n"},
		{"nothing to judge", "ids", outcomes(), pattern(`^1`), `
INCONCLUSIVE ids (expected=/^1/, actual=no rows)
     there was no value to check
`},
	})
}
