scenario: JS1
title: nothing goes wrong; one message, acknowledged, booked
system: outbox-jetstream
ends: now
steps:
  - start: {program: broker}
  - run: {program: set-up}
  - run: {program: accept}
  - run: {program: publish, prints: ["QUEUED msg=M1 delivery=1", "RESULT SENT", "RESULT NOTHING"]}
  - run: {program: status, as: status-sent}
  - check: {title: broker after publish, fact: broker, row: {messages: 1}}
  - run: {program: consume, prints: ["TAKEN delivery=1.1 msg=M1 failures=0", "RESULT BOOKED"]}
  - run: {program: status}
expect:
  - check: {fact: broker, row: {messages: 1, pending: 0, ack_pending: 0, dead: 0}}
  - check: {fact: sent, column: [M1]}
  - check: {fact: inbox, rows: [[M1, '{"amount": 25, "contract": "R1"}']]}
  - check: {fact: ledger, rows: [[contracts, 25]]}
