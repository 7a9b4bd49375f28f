package sqltext_test

import (
	"strings"
	"testing"

	"lostreply/harness/store/postgres/sqltext"
)

// A time in a condition decides which rows are found. A time that is written or returned does not.
func TestTimesInConditions(t *testing.T) {
	for sql, want := range map[string]bool{
		"select id from job where run_at <= %s limit 1":                                                   true,
		"update job set locked_at = now() where locked_at < %s - interval '5 min' returning id":           true,
		"update job set state = 'taken' where id in (select id from job where run_at < %s for update)":    true,
		"with due as (select id from job where (run_at is null or run_at <= %s)) delete from job":         true,
		"select j.id from job j join plan p on p.job = j.id and p.at between j.at and %s":                 true,
		"select case when run_at <= %s then 'due' end from job":                                           true,
		"insert into job (id, run_at) values (1, %s)":                                                     false,
		"insert into job (id, run_at) select id, %s from plan where id = 1":                               false,
		"update job set locked_at = %s where id = 1":                                                      false,
		"update job set state = 'taken' where id = 1 returning %s":                                        false,
		"select id from job where id in (select 1) and exists (select %s)":                                false,
		"insert into job values (1) on conflict (id) do update set run_at = %s where job.state = 'ready'": false,
	} {
		for _, moment := range []string{"$1", "'noon'"} {
			value := func(text string) bool { return text == "$1" || text == "noon" }
			if got := sqltext.FindsRowsBy(strings.Replace(sql, "%s", moment, 1), value); got != want {
				t.Errorf("%s in %q: finds rows by it: %t", moment, sql, got)
			}
		}
		got := sqltext.RealTimeUsesInConditions(strings.Replace(sql, "%s", "CURRENT_TIMESTAMP", 1))
		if (len(got) > 0) != want {
			t.Errorf("%q: finds rows by %q", sql, got)
		}
	}
}

// Equality on a timestamp finds one known row. Equality on a date finds the rows that are due.
func TestEqualTimes(t *testing.T) {
	is := func(string) bool { return true }
	if sqltext.FindsRowsBy("update job set n = 1 where locked_at = $1", is) {
		t.Error("a comparison by = counts")
	}
	if len(sqltext.RealTimeUsesInConditions("select id from job where day = CURRENT_DATE")) != 1 {
		t.Error("a comparison with CURRENT_DATE by = does not count")
	}
}

// Values in conditions count. Values that are written don't.
func TestEquations(t *testing.T) {
	for sql, want := range map[string]string{
		`update a set state = $2 where id = (select id from a where state = $1 limit 1)`: "state=$1",
		`select * from "a" where "a"."state" = 'new' and kind::text = any($1) limit 1`:   "state=new kind=$1",
		`select * from a where state in ('new', 'again') and due < $1`:                   "state=new",
		`select * from a where done = false and not "a"."gone" order by id`:              "done=false gone=false",
		`select * from a where not exists (select 1) and at is not null`:                 "",
		`insert into a (state) values ('new')`:                                           "",
	} {
		var got []string
		for _, each := range sqltext.Equations(sql) {
			got = append(got, each.Column+"="+each.Value)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: %q, expected %q", sql, got, want)
		}
	}
}

// Only a statement that compares a lease's time can find that it has expired.
func TestColumnsInConditions(t *testing.T) {
	for sql, want := range map[string]bool{
		"update job set locked_at = now() where state = 'new' or job.locked_at < now() - interval '5 min'":             true,
		"with j as (select id from job where run_at < now()) update job set locked_at = now() from j":                  false,
		"update job set tries = case when locked_at is not null then tries + 1 end, locked_at = now() where state = 1": false,
	} {
		if got := sqltext.FindsRowsByColumn(sql, "locked_at"); got != want {
			t.Errorf("%q finds rows by locked_at: %t", sql, got)
		}
	}
}
