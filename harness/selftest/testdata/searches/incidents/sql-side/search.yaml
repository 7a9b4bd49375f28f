scenario: search
title: a cancellation is neither lost nor undone
system: sql-side
faults: race
horizon: 10m
steps:
  - concurrently:
      - run: {program: worker}
      - sql: {run: "update jobs set is_cancelled = true, state = case state when 'new' then 'cancelled' else state end"}
expect:
  - check: {fact: jobs, field: is_cancelled, column: [true]}
  - check: {title: a cancelled job stays so, never: select id from changes where old ->> 'state' = 'cancelled', of: changes}
