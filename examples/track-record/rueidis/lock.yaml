# rueidislock's README: a waiter tries again "automatically and immediately" once the lock is free.
scenario: lock
title: each of two processes gets the lock, one at a time
system: rueidis
tags: [slow]
faults: transient
horizon: 2h
steps:
  - concurrently:
      - run: {program: report, as: first}
      - run: {program: report, as: second}
expect:
  - check:
      title: each gets the lock
      of: calls
      never: >
        select value as waiting from json_each('["first", "second"]')
        where value not in (select worker from calls where call = 'ledger.close' and effect)
  - check:
      title: nobody closes the other's report
      of: calls
      never: >
        select worker from (select call, worker, lag(worker) over (order by time) as previous from calls)
        where call = 'ledger.close' and previous is not worker
