# neoq's README: "Jobs may be retried a configurable number of times with exponential backoff and jitter".
scenario: retries
title: a job is retried after its backoff, and ends as processed
system: neoq
tags: [slow]
faults: {since: enqueued}
horizon: 2h
steps:
  - run: {program: enqueue}
  - mark: {as: enqueued}
  - start: {program: worker}
  - advance: {by: 2m}
expect:
  - check: {journal: warehouse.ship, count: {effects: {min: 1}}}
  - check: {fact: jobs, rows: [[processed]]}
  - check:
      title: no retry runs before its run_after
      of: select * from changes where name = 'neoq_jobs' and action = 'update' and old ->> 'status' = 'failed'
      never: >
        select distinct new ->> 'id' as job from changes
        where name = 'neoq_jobs' and action = 'update' and old ->> 'status' = 'failed'
        and new ->> 'ran_at' < old ->> 'run_after'
