scenario: DL2
title: an unreadable payload is buried without retries, and blocks nothing
system: outbox
steps:
  - sql:
      database: queue
      run: |
        insert into delivery (msg_id, payload)
        values ('M1', 'twenty-five'), ('M2', '{"contract": "R2", "amount": "7"}'),
               ('M3', '{"contract": "R3", "amount": 7}')
      changes: 3
  - run:
      program: consume-all
      exit: 1
      prints: ["unreadable payload", "RESULT BURIED", "RECEIVED msg=M3 BOOKED", "RESULT NOTHING"]
  - run: {program: verify, prints: ["QUEUE deliveries=3 acked=1 unacked=0 dead=2", "BOOKS BALANCED"]}
expect:
  - check:
      fact: dead_letters
      rows: [[1, 1, M1, UNREADABLE, 0, null], [2, 2, M2, UNREADABLE, 0, null]]
  - check: {fact: ledger, rows: [[contracts, 7]]}
  - check: {fact: acked, rows: [[3, M3]]}
  - check: {fact: deliveries_unaccounted_for, of: deliveries, rows: []}
