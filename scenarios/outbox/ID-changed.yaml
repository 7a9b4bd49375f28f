scenario: ID-changed
title: M1 is redelivered with changed payloads; each is a conflict, and none is booked
system: outbox
steps:
  - run: {program: accept}
  - run: {program: publish-all}
  - run: {program: consume-all}
  - run:
      program: conflict
      as: amount
      args: {payload: '{"contract": "R1", "amount": 25.01}'}
      exit: 3
      prints: "RESULT CONFLICT"
  - run:
      program: conflict
      as: tiny
      args: {payload: '{"contract": "R1", "amount": 25.00000000000000000000000001}'}
      exit: 3
      prints: "RESULT CONFLICT"
  - run:
      program: conflict
      as: contract
      args: {payload: '{"contract": "R2", "amount": 25}'}
      exit: 3
      prints: "RESULT CONFLICT"
  - run:
      program: conflict
      as: one-field-more
      args: {payload: '{"contract": "R1", "amount": 25, "currency": "EUR"}'}
      exit: 3
      prints: "RESULT CONFLICT"
  - run: {program: verify, prints: ["dead=4 redriven=0 conflicts=4", "RECEIVER inbox=1 ledger=25"]}
expect:
  - check: {fact: inbox, rows: [[M1, '{"amount": 25, "contract": "R1"}']]}
  - check: {fact: ledger, rows: [[contracts, 25]]}
  - check:
      title: dead letter reasons
      fact: dead_letters
      field: reason
      column: [CONFLICT, CONFLICT, CONFLICT, CONFLICT]
  - check: {fact: acked, rows: [[1, M1]]}
  - check: {fact: unacked, of: deliveries, rows: []}
