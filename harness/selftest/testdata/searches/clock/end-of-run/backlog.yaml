scenario: backlog
title: a backlog that is due in three hours is drained
system: end-of-run
steps:
  - sql: {run: "insert into jobs (due) select now() + interval '3 hours' from generate_series(1, 400)"}
  - start: {program: drainer}
  - settle: {worker: drainer}
expect:
  - check: {fact: states, column: [done]}
