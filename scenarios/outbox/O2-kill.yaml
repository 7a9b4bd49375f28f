scenario: O2-kill
title: the publisher is killed after the queue's commit; M1 is delivered, not marked sent, and unlocked
system: outbox
steps:
  - run: {program: accept}
  - start: {program: publish}
  - breakpoint: {worker: publish, event: commit, nth: 1, phase: reply}
  - kill: {worker: publish}
  - check: {title: publisher output before the kill, worker: publish, line: QUEUED, count: 0}
  - run:
      program: verify
      prints:
        - "SENDER contracts=1 unsent=1 sent=0"
        - "QUEUE deliveries=1 acked=0 unacked=1"
        - "RECEIVER inbox=0 ledger=0"
        - "BOOKS UNDER WAY"
expect:
  - check: {worker: publish, ended: {signal: KILL}}
  - check: {fact: deliveries, rows: [[1, M1, 25, false, false]]}
  - check: {fact: unsent, column: [M1]}
  - check: {fact: outbox, row: {sent: false, failures: 0}}
  - check: {fact: inbox, of: deliveries, rows: []}
