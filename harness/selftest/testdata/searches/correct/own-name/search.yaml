scenario: search
title: only a job's owner makes its call
system: owners
faults: {only: second-worker, at: push}
horizon: 1h
steps:
  - start: {program: worker}
expect:
  - check: {title: the owner calls, never: "select worker from calls where worker <> fields ->> 'owner'", of: calls}
