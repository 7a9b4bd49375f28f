scenario: O4-before
title: the consumer exits just before its commit; neither inbox nor ledger has anything
system: outbox
variant: crash-before-booking
steps:
  - run: {program: accept}
  - start: {program: publish, as: first}
  - breakpoint: {worker: first, event: commit, nth: 1, phase: reply}
  - kill: {worker: first}
  - run: {program: publish, as: second, prints: "RESULT SENT"}
  - run: {program: consume, exit: 73, prints: ["TAKEN delivery=1 msg=M1", "CRASH before-booking"]}
  - run:
      program: verify
      prints: ["QUEUE deliveries=2 acked=0 unacked=2", "RECEIVER inbox=0 ledger=0"]
expect:
  - check: {worker: consume, ended: {exit: 73}}
  - check: {fact: inbox, of: deliveries, rows: []}
  - check: {fact: ledger, of: deliveries, rows: []}
  - check: {fact: unacked, rows: [[1, M1], [2, M1]]}
