package sqltext

import (
	"testing"

	"lostreply/harness/fault"
)

// An unknown function is assumed to be able to do anything.
func TestEffects(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]fault.Access{
		"begin": fault.Begins,
		"START TRANSACTION ISOLATION LEVEL READ COMMITTED":                  fault.Begins,
		"begin isolation level serializable":                                fault.Begins,
		"select 1":                                                          fault.Reads,
		"(select a from b) union (select count(*) from d)":                  fault.Reads,
		"select coalesce(max(n), 0) from a where b in (select c from d)":    fault.Reads,
		"with a as (select 1) select * from a as x (n)":                     fault.Reads,
		"select a from b for update of b skip locked":                       fault.Changes,
		"select a from b where (select c from d for share) is null":         fault.Changes,
		"select a into c from b":                                            fault.Changes,
		`select "for" from b`:                                               fault.Reads,
		"select 'for update' /* for */ from b -- for":                       fault.Reads,
		"insert into a.b (c) values (now()) on conflict (c) do nothing":     fault.Changes,
		"with u as (update a set b = 1 returning *) select * from u":        fault.Changes,
		"delete from a where b < now() - make_interval(secs => 1)":          fault.Changes,
		"select pg_advisory_lock(1)":                                        fault.Unknown,
		"select claim_task(1)":                                              fault.Unknown,
		`select "count"(1)`:                                                 fault.Unknown,
		"select s.claim(1) from b":                                          fault.Unknown,
		"insert into a values (nextval('s'))":                               fault.Unknown,
		"select pid from pg_stat_activity":                                  fault.Unknown,
		"select pid from pg_catalog.pg_locks":                               fault.Unknown,
		"lock table a":                                                      fault.Unknown,
		"truncate a":                                                        fault.Unknown,
		"set local x = 1":                                                   fault.Unknown,
		"commit":                                                            fault.Unknown,
		"select a from b where c in (select (((((((((((((f(1))))))))))))))": fault.Unknown,
	} {
		statements := Split(text)
		if len(statements) != 1 || statements[0].Access != want {
			t.Errorf("%s\n  is read as %+v, want effect %d", text, statements, want)
		}
	}
}
