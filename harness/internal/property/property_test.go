package property

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

func row(status string) map[string]any { return map[string]any{"id": 7, "status": status} }

func request(sending, status int) *history.Operation {
	op := &history.Operation{
		WorkerID: history.TestClient, Kind: history.PeerCall, To: "web", Sending: sending, Status: status,
		Sent: &history.Sent{Body: fmt.Sprintf(`{"id": %d}`, sending)},
	}
	if status != 0 {
		op.Reply.Sequence = 1
	}
	return op
}

func sample() Run {
	charge := func(isReplay bool) *history.Operation {
		return &history.Operation{To: "stripe", Call: &history.Call{
			Name: "pay", Accepted: true, Replayed: isReplay, Fields: map[string]any{"order": "7"},
		}}
	}
	return Run{
		History: history.History{
			Operations: []*history.Operation{
				charge(false), charge(true), request(1, 0), request(1, 201), request(2, 409), request(3, 503),
				request(4, 500), request(4, 409),
			},
			Effects: []history.Effect{
				{Kind: history.RowEffect, Place: "main", Object: "orders", ID: "7", After: row("paid")},
				{
					Kind:   history.RowEffect,
					Place:  "main",
					Object: "orders",
					ID:     "7",
					Before: row("paid"),
					After:  row("new"),
				},
			},
		},
		Faults: []scenario.InjectedFault{{Kind: "pause"}},
		Facts: map[string]check.Table{
			"orders": {Columns: []string{"id", "status", "sent"}, Rows: [][]any{{int64(7), "new", true}}},
		},
	}
}

func TestViolations(t *testing.T) {
	for _, c := range []struct{ never, of, want string }{
		{"select count(*), sum(effect) from calls where call = 'stripe.pay'", "", "[[2 1]]"},
		{
			"select outcome, attempts, status from requests", "",
			"[[acknowledged 2 201] [refused 1 409] [unanswered 1 503] [refused 2 409]]",
		},
		{"select request, attempt from attempts where status >= 500", "", "[[3 1] [4 1]]"},
		{`select 1 from calls, changes where fields ->> 'order' = new ->> 'id'`, "", "does not equal the number 7"},
		{`select 1 from changes where substr('/7', 2) = new ->> 'id'`, "", "does not equal the number 7"},
		{`select 1 from calls where fields ->> 'order' not in (select substr('/7', 2))`, "", "[]"},
		{`select ')' where 1 not in (select null union select 2 where 2 not in (select null))`, "", "[[)]]"},
		{`select 1 where (1, 2) not in (select 1, 3)`, "", "write `not exists"},
		{`select 1 where not (coalesce(1, 2) in (select null))`, "", "[[1]]"},
		{`with t(a) as (select null) select 1 where 1 not in t`, "", "[[1]]"},
		{`select 1 where (1, 2) in (select 1, 2) and 3 not in (select null)`, "", "[[1]]"},
		{`select 1 where 1 not in (with t(a) as (select null) select a from t)`, "", "[[1]]"},
		{`select 1 from calls where fields ->> 'order' <> '7'`, "", "[]"},
		{"select action from changes where old ->> 'status' = 'paid'", "", "[[update]]"},
		{"select status from orders join changes using (id) where action = 'insert'", "", "[[new]]"}, // '7' equals 7
		{"select kind from fault", "", "[[pause]]"},
		{"select * from orders where status = 'paid'", "orders", "[]"},
		{"select * from changes where new ->> 'state' = 'x'", "changes", `unknown field of new "state"`},
		{"select * from changes where new ->> 'id' = '8'", "changes", "remove the quotes"},
		{"select * from changes where new ->> 'status' in (1, 2)", "changes", "add quotes"},
		{"select * from changes where new ->> 'id' = 8 or old ->> 'status' is 'x'", "changes", "[]"},
		{"select * from requests where body ->> 'idd' = 1", "requests", `unknown field of body "idd"`},
		{"select * from orders where sent = 'true'", "orders", "is a boolean"},
		{"select count(*) from calls where 'ann' not in (select ref from calls)", "", "[[2]]"}, // no NULL
		{"delete from orders", "", "expected a single SELECT"},
		{"select 1; select 2", "", "expected a single SELECT"},
		{"select stats from orders", "", "no such column: stats (the query is SQLite's, over the run; orders has id"},
	} {
		table, err := sample().Violations(t.Context(), Query(c.never))
		if err == nil && c.of != "" {
			err = sample().ValidateValues(Query(c.never))
		}
		got := fmt.Sprint(table.Rows)
		if err != nil {
			got = err.Error()
		}
		if err == nil && got != c.want || !strings.Contains(got, c.want) {
			t.Errorf("never: %s, of: %s\n got %s\nwant %s", c.never, c.of, got, c.want)
		}
	}
}

func TestAQueryWithoutEndHasALimit(t *testing.T) {
	table, err := sample().Violations(t.Context(), "with recursive n(i) as (select 1 union all select 1 from n) select * from n")
	if err != nil || len(table.Rows) != maxRows {
		t.Errorf("got %d rows and the error %v, want %d rows", len(table.Rows), err, maxRows)
	}
}

func TestABeginningOfANameIsNoMistake(t *testing.T) {
	if got := Query("call = 'partner.' || x or call in ('a.b', 'c')").textsComparedWith("call"); fmt.Sprint(got) != "[a.b c]" {
		t.Errorf("the query compares call with %q", got)
	}
}

func TestReadsOnlyResponses(t *testing.T) {
	for query, want := range map[Query]bool{
		"attempts": true,
		"select count(*) as calls from requests, fault":                     true,
		"select * from requests, json_each(body)":                           true,
		"select * from requests r join calls c on c.path = r.path":          false,
		"select * from requests where (select count(*) from calls) > 1":     false,
		"with paid as (select id from ORDERS) select * from attempts, paid": false,
		"select * from requests where exists (select 1 from changes)":       false,
		"select * from nothing":                                             false,
	} {
		if got := sample().readsOnlyResponses(query); got != want {
			t.Errorf("%s: got %t, want %t", query, got, want)
		}
	}
}

func TestDateFunctionsReadTheTimesInChanges(t *testing.T) {
	due := func(text string) any { return map[string]any{"due": text} }
	run := Run{History: history.History{Effects: []history.Effect{
		{Kind: history.RowEffect, Before: due("2027-01-12 23:50:16.5+00"), After: due("2027-01-13 00:50:05+01")},
	}}}
	table, err := run.Violations(t.Context(), "select new ->> 'due' from changes where unixepoch(new ->> 'due') < unixepoch(old ->> 'due')")
	if got := fmt.Sprint(table.Rows); err != nil || got != "[[2027-01-12 23:50:05.000000]]" {
		t.Errorf("the violations are %s, and the error is %v", got, err)
	}
}

func TestAFactWithoutColumnsHidesNoName(t *testing.T) {
	run := Run{Facts: map[string]check.Table{"hash": {}, "t": {Columns: []string{"v"}, Rows: [][]any{{"x"}}}}}
	for _, never := range []Query{
		"select t.v from t left join hash on true where coalesce(hash.v, '') <> t.v",
		"select coalesce(hash.v, '') as got from t left join hash on 1 where got <> t.v",
		"select coalesce(field, '') got from t left join hash on 1 where got <> v",
		"select v from t where not exists (select * from hash)",
	} {
		if table, err := run.Violations(t.Context(), never); err != nil || len(table.Rows) != 1 {
			t.Errorf("%s: the violations are %v, and the error is %v", never, table.Rows, err)
		}
	}
}

func TestTables(t *testing.T) {
	for query, want := range map[string]string{
		"":         "",
		"attempts": "attempts",
		"select id, attempts from jobs where attempts > 3":                                              "jobs",
		"with own as (select * from Requests) select x from own, jobs where y in (select z from calls)": "calls jobs requests",
	} {
		if got := strings.Join(slices.Sorted(slices.Values(Query(query).Tables())), " "); got != want {
			t.Errorf("%s: got %q, want %q", query, got, want)
		}
	}
}
