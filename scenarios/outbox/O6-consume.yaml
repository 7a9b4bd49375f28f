scenario: O6-consume
title: a draining consumer hits a conflict; it continues, and exits with 3 at the end
system: outbox
steps:
  - run: {program: accept}
  - run: {program: publish-all}
  - sql:
      database: queue
      run: |
        insert into delivery (msg_id, payload)
        values ('M1', '{"contract": "R1", "amount": 99}'), ('M2', '{"contract": "R2", "amount": 7}')
      changes: 2
  - run:
      program: consume-all
      exit: 3
      prints: ["RESULT CONFLICT", "RECEIVED msg=M2 BOOKED", "RESULT NOTHING", "payload conflict"]
  - run: {program: verify, prints: ["dead=1 redriven=0 conflicts=1", "BOOKS BALANCED"]}
expect:
  - check: {fact: acked, rows: [[1, M1], [3, M2]]}
  - check: {fact: dead_letters, rows: [[1, 2, M1, CONFLICT, 0, null]]}
  - check: {fact: ledger, rows: [[contracts, 32]]}
  - check: {fact: unacked, of: deliveries, rows: []}
