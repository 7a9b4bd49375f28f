scenario: FO-queue
title: the queue fails over to its standby after committing the delivery; nothing is lost or booked twice
system: outbox
tags: [slow]
steps:
  - run: {program: accept}
  - start: {program: publish}
  - breakpoint: {worker: publish, event: commit, nth: 1, phase: reply}
  - database: {name: queue, do: promote}
  - release: {worker: publish}
  - wait: {worker: publish}
  - check: {title: queue after the failover, fact: deliveries, rows: [[1, M1, 25, false, false]]}
  - run: {program: consume-all, prints: "RECEIVED msg=M1 BOOKED"}
  - run: {program: verify, prints: ["SENDER contracts=1 unsent=0 sent=1", "BOOKS BALANCED"]}
expect:
  - check: {worker: publish, line: "RESULT SENT"}
  - check: {fact: acked, rows: [[1, M1]]}
  - check: {fact: ledger, rows: [[contracts, 25]]}
