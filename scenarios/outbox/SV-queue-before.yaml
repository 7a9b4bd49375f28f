scenario: SV-queue-before
title: the queue's connection is lost before its COMMIT arrives; M1 is sent once, after its backoff
system: outbox
steps:
  - run: {program: accept}
  - start: {program: publish}
  - breakpoint: {worker: publish, event: commit, nth: 1, phase: request}
  - sever: {worker: publish}
  - wait: {worker: publish, exit: 1}
  - check: {title: outbox after the loss, fact: outbox_rests, rows: [[M1, 1, 1, true]]}
  - advance: {by: 1s}
  - run: {program: publish-all, prints: "RESULT SENT"}
  - run: {program: consume-all, prints: "RECEIVED msg=M1 BOOKED"}
  - run: {program: verify, prints: ["deliveries=1 acked=1", "inbox=1 ledger=25", "BOOKS BALANCED"]}
expect:
  - check: {title: deliveries of M1, fact: deliveries, count: 1}
  - check: {fact: ledger, rows: [[contracts, 25]]}
