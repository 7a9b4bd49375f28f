scenario: CC1-conflict
title: M1 with 25 and M1 with 99 are consumed at the same moment; one is booked, the other conflicts
system: outbox
steps:
  - run: {program: accept}
  - run: {program: publish-all}
  - start: {program: consume, as: c1}
  - breakpoint: {worker: c1, event: remember, nth: 1, phase: request}
  - start: {program: conflict}
  - breakpoint: {worker: conflict, event: remember, nth: 1, phase: request}
  - release: {worker: c1}
  - breakpoint: {worker: c1, event: commit, nth: 1, phase: request}
  - release: {worker: conflict}
  - await: {fact: waiting_at_receiver, count: 1}
  - check: {title: the conflict waits for the booking, fact: waiting_at_receiver, count: 1}
  - release: {worker: c1}
  - wait: {worker: c1}
  - wait: {worker: conflict, exit: 3}
  - run: {program: verify, prints: ["dead=1 redriven=0 conflicts=1", "RECEIVER inbox=1 ledger=25"]}
expect:
  - check: {worker: c1, line: "RESULT BOOKED"}
  - check: {worker: conflict, line: "payload conflict"}
  - check: {fact: ledger, rows: [[contracts, 25]]}
  - check: {fact: deliveries, rows: [[1, M1, 25, true, false], [2, M1, 99, false, true]]}
  - check: {fact: dead_letters, rows: [[1, 2, M1, CONFLICT, 0, null]]}
