scenario: search
title: each of five jobs is paid out once
system: backlog-hides-last-write
faults: pause
steps:
  - start: {program: worker}
  - sql: {run: "insert into jobs (state) select 'new' from generate_series(1, 5)"}
expect:
  - check: {fact: payouts, column: [1, 2, 3, 4, 5]}
