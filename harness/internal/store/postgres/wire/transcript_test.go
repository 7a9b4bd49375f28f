package wire_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
)

func TestRoundTripRecordsSQLAndResult(t *testing.T) {
	b := open(t, nil)
	b.exec(t, b.connect(t), "create table task (id int primary key, note text)")
	b.exec(t, b.connect(t), "insert into task values (1)")
	const types = "select $1::int id, $2::timestamptz, $3::uuid, $4::jsonb, $5::numeric n, $6::int[], $7::text, $8::bytea"
	for _, c := range []struct {
		sql        string
		arguments  []any
		asked, got string // asked is the text after the SQL
	}{
		{types, []any{42, "2026-01-02 03:04:05Z", "6ba7b810-9dad-11d1-80b4-00c04fd430c8", `{"a": 12345678901234567890}`,
			"1.50", []int{1, 2}, nil, []byte{0, 255}},
			"\n$1 = 42\n$2 = 2026-01-02 03:04:05Z\n$3 = 6ba7b810-9dad-11d1-80b4-00c04fd430c8\n" +
				"$4 = {\"a\": 12345678901234567890}\n$5 = 1.50\n$6 = {1,2}\n$7 = null\n$8 = \\x00ff",
			"id  timestamptz           uuid                                  jsonb                        n     " +
				"int4   text  bytea\n" +
				"42  2026-01-02 03:04:05Z  6ba7b810-9dad-11d1-80b4-00c04fd430c8  {\"a\": 12345678901234567890}  " +
				"1.50  {1,2}  null  \\x00ff\n" +
				"SELECT 1"},
		{"update task set note = $2 where id = $1", []any{1, "two\nlines"}, "\n$1 = 1\n$2 = two\nlines", "UPDATE 1"},
		{"select note from task", nil, "", "note\ntwo\\nlines\nSELECT 1"},
		{"insert into task values ($1)", []any{1}, "\n$1 = 1",
			"duplicate key value violates unique constraint \"task_pkey\"\n23505"},
		{"select n from generate_series(1, 12) n", nil, "", "n\n1\n2\n3\n4\n5\n6\n7\n8\n9\n10\n…\nSELECT 12"},
		{"select repeat('x', 9000) long", nil, "", "long\n" + strings.Repeat("x", 300) + "…\nSELECT 1"},
		{"select 1 a; update task set note = 'b'", []any{pgx.QueryExecModeSimpleProtocol}, "",
			"a\n1\nSELECT 1, UPDATE 1"},
	} {
		worker := b.connect(t)
		for _, when := range []string{"prepared for it", "prepared before"} {
			_, _ = worker.Exec(b.ctx, c.sql, c.arguments...) // one case fails on purpose
			events := b.gate.History().Final(strings.Clone).Events()
			if asked := events[len(events)-2].Text; asked != c.sql+c.asked {
				t.Errorf("%s: asked\n%s\nwant\n%s", when, asked, c.sql+c.asked)
			}
			if got := events[len(events)-1].Text; got != c.got {
				t.Errorf("%s, %s: got\n%s\nwant\n%s", c.sql, when, got, c.got)
			}
		}
	}
}

func TestRoundTripRecordsItsFirstRows(t *testing.T) {
	b := open(t, nil)
	worker := b.connect(t)
	for _, when := range []string{"prepared for it", "prepared before"} {
		if _, err := worker.Exec(b.ctx, "select n, null x from generate_series(1, $1::int) n", 5); err != nil {
			t.Fatal(err)
		}
		events := b.gate.History().Final(strings.Clone).Events()
		if got := fmt.Sprint(events[len(events)-1].Table); got != "&{[n x] [[1 null] [2 null] [3 null]]}" {
			t.Errorf("%s: the rows are %s", when, got)
		}
	}
}
