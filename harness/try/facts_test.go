package try

import (
	"testing"

	"lostreply/harness/check"
)

func TestWorkerRegistryTableIsIgnored(t *testing.T) {
	t.Parallel()
	with := func(states ...any) *observation {
		rows := make([][]any, len(states))
		for i, state := range states {
			rows[i] = []any{state}
		}
		return &observation{tables: map[string]check.Table{"starts": {Columns: []string{"active"}, Rows: rows}}}
	}
	number, active := fact{table: "starts"}, fact{table: "starts", column: "active"}
	if started := with(true); !number.onlyRecordsStarts(with(), started, started) ||
		!active.onlyRecordsStarts(with(), started, started) {
		t.Error("each start adds a row: want that the table is left out")
	}
	if !active.onlyRecordsStarts(with(), with(true), with(true, true)) {
		t.Error("the program that adds the job also notes that it has started: want that the table is left out")
	}
	if active.onlyRecordsStarts(with(), with(false), with(true)) {
		t.Error("the work changes the row that the start has added: want that its column counts")
	}
	if number.onlyRecordsStarts(with(), with(), with(true)) {
		t.Error("only the work adds a row: want that their number counts")
	}
}

func TestBookkeepingIsRecognisedByWholeWords(t *testing.T) {
	t.Parallel()
	for table, want := range map[string]bool{
		"job_log": true, `"JobLogs"`: true, "knex_migrations_lock": true, "auditlog": true, "rq:workers": true,
		"catalog": false, "blog_posts": false, "logins": false, "blocks": false, "releases": false,
	} {
		if got := bookkeepingTable(table); got != want {
			t.Errorf("table %s is ignored: %t, want %t", table, got, want)
		}
	}
	for column, want := range map[string]bool{
		"tries": true, "retrycount": true, `"lockedAt"`: true, "max_retries": true,
		"entries": false, "released": false, "blocked": false, "retrieved": false, "conversion": false,
	} {
		if got := bookkeepingColumn(column); got != want {
			t.Errorf("column %s is ignored: %t, want %t", column, got, want)
		}
	}
}
