scenario: OK
title: nothing goes wrong; one contract, one message, one delivery, one booking
system: outbox
steps:
  - run: {program: accept, prints: "ACCEPTED contract=R1 amount=25 msg=M1 created=true"}
  - check: {title: unsent after accept, fact: unsent, column: [M1]}
  - run: {program: publish, prints: ["LOCKED msg=M1", "QUEUED msg=M1 delivery=1", "RESULT SENT"]}
  - check: {title: unacked after publish, fact: unacked, row: {delivery_id: 1, msg_id: M1}}
  - run:
      program: consume
      prints: ["TAKEN delivery=1 msg=M1 failures=0", "RECEIVED msg=M1 BOOKED", "RESULT BOOKED"]
  - run: {program: publish, as: publish-again, prints: "RESULT NOTHING"}
  - run: {program: consume, as: consume-again, prints: "RESULT NOTHING"}
  - run:
      program: verify
      prints:
        - "SENDER contracts=1 unsent=0 sent=1"
        - "QUEUE deliveries=1 acked=1 unacked=0 dead=0 redriven=0 conflicts=0"
        - "RECEIVER inbox=1 ledger=25"
        - "BOOKS BALANCED"
expect:
  - check: {fact: contracts, rows: [[R1, 25]]}
  - check: {fact: outbox, row: {msg_id: M1, amount: 25, sent: true, failures: 0}}
  - check: {fact: deliveries, rows: [[1, M1, 25, true, false]]}
  - check: {fact: inbox, rows: [[M1, '{"amount": 25, "contract": "R1"}']]}
  - check: {fact: ledger, rows: [[contracts, 25]]}
  - check: {fact: dead_letters, of: deliveries, rows: []}
  - check: {fact: bookings_off, of: inbox, rows: []}
  - check: {fact: contracts_without_message, of: contracts, rows: []}
