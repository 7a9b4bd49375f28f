scenario: O2
title: the publisher exits after the queue's commit; M1 is delivered but not marked sent
system: outbox
variant: crash-after-queue-commit
steps:
  - run: {program: accept}
  - run:
      program: publish
      exit: 73
      prints: ["QUEUED msg=M1 delivery=1", "CRASH after-queue-commit"]
  - run:
      program: verify
      prints:
        - "SENDER contracts=1 unsent=1 sent=0"
        - "QUEUE deliveries=1 acked=0 unacked=1"
        - "RECEIVER inbox=0 ledger=0"
        - "BOOKS UNDER WAY"
expect:
  - check: {worker: publish, ended: {exit: 73}}
  - check: {fact: deliveries, rows: [[1, M1, 25, false, false]]}
  - check: {fact: unsent, column: [M1]}
  - check: {fact: sent, of: outbox, rows: []}
  - check: {fact: inbox, of: deliveries, rows: []}
  - check: {fact: ledger, of: deliveries, rows: []}
