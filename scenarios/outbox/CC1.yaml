scenario: CC1
title: two consumers look up M1 before either has it; the loser waits, rolls back, rereads, acknowledges
system: outbox
steps:
  - run: {program: accept}
  - start: {program: publish, as: first}
  - breakpoint: {worker: first, event: commit, nth: 1, phase: reply}
  - kill: {worker: first}
  - run: {program: publish, as: second, prints: "RESULT SENT"}
  - start: {program: consume, as: c1}
  - breakpoint: {worker: c1, event: remember, nth: 1, phase: request}
  - start: {program: consume, as: c2}
  - breakpoint: {worker: c2, event: remember, nth: 1, phase: request}
  - check: {title: inbox after both reads, fact: inbox, of: deliveries, rows: []}
  - release: {worker: c1}
  - breakpoint: {worker: c1, event: commit, nth: 1, phase: request}
  - release: {worker: c2}
  - await: {fact: waiting_at_receiver, count: 1}
  - check: {title: the second waits for the first, fact: waiting_at_receiver, count: 1}
  - release: {worker: c1}
  - wait: {worker: [c1, c2]}
  - run:
      program: verify
      prints: ["QUEUE deliveries=2 acked=2 unacked=0", "RECEIVER inbox=1 ledger=25", "BOOKS BALANCED"]
expect:
  - check: {worker: c1, line: "RESULT BOOKED"}
  - check: {worker: c2, line: "RESULT DUPLICATE"}
  - check: {fact: inbox, rows: [[M1, '{"amount": 25, "contract": "R1"}']]}
  - check: {fact: ledger, rows: [[contracts, 25]]}
  - check: {fact: acked, rows: [[1, M1], [2, M1]]}
  - check: {title: recorded failures, fact: failures, column: [0, 0]}
  - check: {fact: dead_letters, of: deliveries, rows: []}
