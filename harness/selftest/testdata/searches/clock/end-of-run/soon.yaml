scenario: soon
title: a job that is due in two minutes is done before it expires
system: end-of-run
steps:
  - sql: {run: "insert into jobs (due) values (now() + interval '2 minutes')"}
  - start: {program: cron}
  - settle: {worker: cron}
expect:
  - check: {fact: states, column: [done]}
