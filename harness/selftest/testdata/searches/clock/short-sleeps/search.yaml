scenario: search
title: the job is done within its timeout
system: short-sleeps
faults: {only: [crash, lost-reply], at: video}
steps:
  - start: {program: worker, as: [a, b]}
  - sql: {run: insert into jobs default values}
expect:
  - check: {fact: jobs, column: [done]}
