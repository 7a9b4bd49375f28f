scenario: O4
title: the consumer exits between its commit and its ack; M1 is booked, and both deliveries stay unacked
system: outbox
variant: crash-after-booking
steps:
  - run: {program: accept}
  - start: {program: publish, as: first}
  - breakpoint: {worker: first, event: commit, nth: 1, phase: reply}
  - kill: {worker: first}
  - run: {program: publish, as: second, prints: "RESULT SENT"}
  - check: {title: deliveries before, fact: unacked, count: 2}
  - run: {program: consume, exit: 73, prints: ["TAKEN delivery=1 msg=M1", "CRASH after-booking"]}
  - run:
      program: verify
      prints:
        - "QUEUE deliveries=2 acked=0 unacked=2"
        - "RECEIVER inbox=1 ledger=25"
        - "BOOKS UNDER WAY"
expect:
  - check: {worker: consume, ended: {exit: 73}}
  - check: {fact: inbox, rows: [[M1, '{"amount": 25, "contract": "R1"}']]}
  - check: {fact: ledger, rows: [[contracts, 25]]}
  - check: {fact: unacked, rows: [[1, M1], [2, M1]]}
  - check: {fact: acked, of: deliveries, rows: []}
