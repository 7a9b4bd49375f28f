scenario: O3
title: the publisher runs again after its crash; two deliveries with two ids, both of M1, and M1 is marked
system: outbox
steps:
  - run: {program: accept}
  - start: {program: publish, as: first}
  - breakpoint: {worker: first, event: commit, nth: 1, phase: reply}
  - kill: {worker: first}
  - check: {title: unsent after the kill, fact: unsent, column: [M1]}
  - run: {program: publish, as: second, prints: ["LOCKED msg=M1", "QUEUED msg=M1", "RESULT SENT"]}
  - run: {program: publish, as: third, prints: "RESULT NOTHING"}
  - run:
      program: verify
      prints:
        - "SENDER contracts=1 unsent=0 sent=1"
        - "QUEUE deliveries=2 acked=0 unacked=2"
        - "RECEIVER inbox=0 ledger=0"
        - "BOOKS UNDER WAY"
expect:
  - check: {fact: deliveries, count: 2}
  - check: {title: delivery ids, fact: deliveries, field: delivery_id, column: [1, 2]}
  - check: {title: message ids, fact: deliveries, field: msg_id, column: [M1, M1]}
  - check: {title: amounts, fact: deliveries, field: amount, column: [25, 25]}
  - check: {fact: unacked, count: 2}
  - check: {fact: outbox, row: {msg_id: M1, sent: true}}
