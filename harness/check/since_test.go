package check_test

import (
	"testing"

	"lostreply/harness/check"
)

func TestUnchangedSince(t *testing.T) {
	sent := tableOf("state token", []any{"SENT", "a1"})
	two := tableOf("id", []any{int64(1)}, []any{int64(2)})
	since := func(before check.Table, field string) check.Expectation {
		return expecting(check.Since{Step: "finished", Before: before, Field: field})
	}
	runCases(t, []comparisonCase{
		{"holds", "task", sent, since(sent, ""),
			"ok   task (expected=unchanged since finished, actual=unchanged)\n"},
		{"a column changed", "task", tableOf("state token", []any{"UNKNOWN", "a1"}), since(sent, ""), `
FAIL task (expected=unchanged since finished, actual=changed)
     - expected, + actual:
     - {state: SENT, token: a1}
     + {state: UNKNOWN, token: a1}
`},
		{"another column changed", "task", tableOf("state token", []any{"UNKNOWN", "a1"}),
			since(sent, "token"),
			"ok   task token (expected=unchanged since finished, actual=unchanged)\n"},
		{"a row came", "tasks", two, since(tableOf("id", []any{int64(1)}), ""), `
FAIL tasks (expected=unchanged since finished, actual=changed)
     - expected, + actual:
       {id: 1}
     + {id: 2}
`},
		{"only the order changed", "tasks", tableOf("id", []any{int64(2)}, []any{int64(1)}),
			since(two, ""), `
FAIL tasks (expected=unchanged since finished, actual=changed)
     the same rows in another order; does the query have ` + "`order by`" + `?
     - expected, + actual:
     + {id: 2}
       {id: 1}
     - {id: 2}
`},
		{"nothing then and nothing now", "tasks", tableOf("id"), since(tableOf("id"), ""), `
INCONCLUSIVE tasks (expected=unchanged since finished, actual=no rows)
     there were no rows then and there are none now; to expect no rows, use ` + "`rows: []`" + `
`},
		{"other columns", "tasks", two, since(sent, ""), `
INCONCLUSIVE tasks (expected=unchanged since finished, actual=not comparable)
     the columns were state, token and are now id
`},
		{"a misspelt column", "task", sent, since(sent, "stat"), `
INCONCLUSIVE task stat (expected=unchanged since finished, actual=not comparable)
     unknown column "stat": did you mean "state"? valid: state, token
`},
	})
}

func TestChangedSince(t *testing.T) {
	before := tableOf("state token", []any{"SENDING", "a1"})
	since := func(before check.Table, field string) check.Expectation {
		return expecting(check.Since{Changed: true, Step: "claimed", Before: before, Field: field})
	}
	runCases(t, []comparisonCase{
		{"holds, and shows no token", "task", tableOf("state token", []any{"SENDING", "b7"}),
			since(before, "token"),
			"ok   task token (expected=changed since claimed, actual=changed)\n"},
		{"fails", "task", before, since(before, ""), `
FAIL task (expected=changed since claimed, actual=unchanged)
     row 1: {state: SENDING, token: a1}
`},
		{"another column changed", "task", tableOf("state token", []any{"SENT", "a1"}),
			since(before, "token"), `
FAIL task token (expected=changed since claimed, actual=unchanged)
     row 1: {token: a1}
`},
		{"another order is no change", "tasks", tableOf("id", []any{int64(2)}, []any{int64(1)}),
			since(tableOf("id", []any{int64(1)}, []any{int64(2)}), ""), `
FAIL tasks (expected=changed since claimed, actual=unchanged)
     row 1: {id: 2}
     row 2: {id: 1}
`},
		{"nothing then and nothing now", "tasks", tableOf("id"), since(tableOf("id"), ""),
			"FAIL tasks (expected=changed since claimed, actual=unchanged)\n"},
	})
}
