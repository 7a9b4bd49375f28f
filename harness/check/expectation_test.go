package check_test

import (
	"testing"

	"lostreply/harness/check"
)

// A check about rows that do not exist proves nothing.
func TestOfRefusesVacuousCheck(t *testing.T) {
	of := func(table check.Table) check.Expectation {
		return check.Expectation{
			Comparison: check.RowCount(exactly(0)), Requires: &check.RequiredRows{Name: "orders", Table: table},
		}
	}
	orders := tableOf("id", []any{int64(1)})
	runCases(t, []comparisonCase{
		{"rows exist", "lost", tableOf("id"), of(orders), "ok   lost (expected=0, actual=0)\n"},
		{"a journal that saw a query", "lost", tableOf("id"),
			of(check.Table{Counts: []check.NamedCount{{Name: "queries", Number: 1}}}),
			"ok   lost (expected=0, actual=0)\n"},
		{"no rows exist", "lost", tableOf("id"), of(tableOf("id")), `
INCONCLUSIVE lost (expected=0, actual=0)
     orders is empty, so the check proves nothing
`},
		{"no rows exist, and the check would fail", "lost", tableOf("id", []any{int64(1)}),
			of(tableOf("id")), `
INCONCLUSIVE lost (expected=0, actual=1)
     orders is empty, so the check proves nothing
`},
		{"nothing to compare with", "lost", tableOf("id"), check.Expectation{}, `
INCONCLUSIVE lost
     the check has no comparison
`},
	})
}

// A negative control must show its own damage. Any other failure is not enough.
func TestExposes(t *testing.T) {
	exposing := func(comparison check.Comparison, of *check.RequiredRows) check.Expectation {
		return check.Expectation{Comparison: comparison, Exposes: "the resend went out twice", Requires: of}
	}
	twice := check.JournalCounts{{Name: "effects", Number: exactly(2)}}
	overwritten := check.Row{{Key: "state", Value: "UNKNOWN"}, {Key: "token", Value: nil}}
	orders := &check.RequiredRows{Name: "orders", Table: tableOf("id", []any{int64(1)})}
	runCases(t, []comparisonCase{
		{"exposed", "sms", push(2, 2), exposing(twice, nil),
			"ok   negative control exposes: the resend went out twice (expected=2, actual=2)\n"},
		{"not exposed", "sms", push(1, 1), exposing(twice, nil), `
FAIL negative control did not expose: the resend went out twice (expected=2, actual=1)
     row 1: {key: ntf-task-1}
`},
		{"several columns give one line", "task", tableOf("state token", []any{"UNKNOWN", nil}),
			exposing(overwritten, nil), `
ok   negative control exposes: the resend went out twice ` +
				`(expected={state: UNKNOWN, token: null}, actual={state: UNKNOWN, token: null})
`},
		{"all columns must show the damage", "task", tableOf("state token", []any{"UNKNOWN", "a1"}),
			exposing(overwritten, nil), `
FAIL negative control did not expose: the resend went out twice ` +
				`(expected={state: UNKNOWN, token: null}, actual={state: UNKNOWN, token: a1})
`},
		{"an empty journal shows no damage", "sms", push(0, 0),
			exposing(check.JournalCounts{{Name: "effects", Number: exactly(0)}}, nil), `
INCONCLUSIVE negative control exposes: the resend went out twice (expected=0, actual=0)
     an empty result proves nothing: use ` + "`of`" + ` to name the rows that must exist
`},
		{"no rows, with of", "lost", tableOf("id"), exposing(check.RowCount(exactly(0)), orders),
			"ok   negative control exposes: the resend went out twice (expected=0, actual=0)\n"},
		{"rows are expected, but there are none", "attempts", outcomes(), exposing(check.RowCount(exactly(2)), nil),
			"FAIL negative control did not expose: the resend went out twice (expected=2, actual=0)\n"},
		{"a misspelt count", "sms", push(2, 2),
			exposing(check.JournalCounts{{Name: "effect", Number: exactly(2)}}, nil), `
INCONCLUSIVE negative control exposes: the resend went out twice (expected=2, actual=no such count)
     unknown count "effect": did you mean "effects"? valid: effects, requests
`},
	})
}
