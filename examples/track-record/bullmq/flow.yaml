# https://docs.bullmq.io/guide/flows, and https://docs.bullmq.io/guide/workers/stalled-jobs
scenario: flow
title: each job of a flow runs at least once, and the parent only after its children
system: bullmq
tags: [slow]
faults: transient
horizon: 2h
steps:
  - run: {program: add}
  - start: {program: worker}
expect:
  - check: {title: all jobs are completed, fact: completed, column: [3]}
  - check:
      title: each job has run
      never: select count(distinct ref) as jobs from calls where effect having jobs <> 3
      of: calls
  - check:
      title: the parent runs after its children
      never: |
        select time from calls as parent
        where ref = 'order' and (select count(distinct ref) from calls where ref like 'part-%' and time <= parent.time) < 2
      of: select * from calls where ref = 'order'
  - check:
      title: no job runs again needlessly
      never: select ref, count(*) as runs from calls where effect group by ref having runs > 1 + (select total(repeats) from fault)
      of: calls
