scenario: O4-kill
title: the consumer is killed before the reply to its COMMIT; M1 is booked once, and both deliveries stay unacked
system: outbox
steps:
  - run: {program: accept}
  - start: {program: publish, as: first}
  - breakpoint: {worker: first, event: commit, nth: 1, phase: reply}
  - kill: {worker: first}
  - run: {program: publish, as: second, prints: "RESULT SENT"}
  - start: {program: consume}
  - breakpoint: {worker: consume, event: commit, nth: 1, phase: reply}
  - kill: {worker: consume}
  - check: {title: no booking reported, worker: consume, line: RECEIVED, count: 0}
  - run:
      program: verify
      prints:
        - "QUEUE deliveries=2 acked=0 unacked=2"
        - "RECEIVER inbox=1 ledger=25"
        - "BOOKS UNDER WAY"
expect:
  - check: {worker: consume, ended: {signal: KILL}}
  - check: {fact: inbox, rows: [[M1, '{"amount": 25, "contract": "R1"}']]}
  - check: {fact: ledger, rows: [[contracts, 25]]}
  - check: {fact: unacked, rows: [[1, M1], [2, M1]]}
  - check: {fact: acked, of: deliveries, rows: []}
