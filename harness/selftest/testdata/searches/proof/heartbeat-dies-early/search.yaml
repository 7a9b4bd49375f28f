scenario: search
title: the job runs once
system: heartbeat-dies-early
faults: {only: connection-reset, at: servers}
horizon: 20m
steps:
  - start: {program: worker}
  - advance: {by: 5m}
  - sql: {run: insert into jobs default values}
  - advance: {by: 1m}
expect:
  - check: {fact: jobs, column: [1]}
