scenario: search
title: a job that is due runs, and ends as done
system: running-after-failover
faults: transient
steps:
  - start: {program: scheduler}
  - sql: {run: insert into jobs values (1)}
expect:
  - check: {fact: jobs, rows: [[1, done]]}
  - check: {journal: reports, count: {effects: {min: 1}}}
