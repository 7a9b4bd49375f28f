scenario: JS10
title: the consumer exits between its commit and its ack; after AckWait, the redelivery is detected as a duplicate
system: outbox-jetstream
variant: crash-after-booking
ends: now
steps:
  - start: {program: broker}
  - run: {program: set-up, args: {ack-wait: 500ms}}
  - run: {program: accept}
  - run: {program: publish}
  - run: {program: consume, exit: 73, prints: ["TAKEN delivery=1.1 msg=M1", "CRASH after-booking"]}
  - run: {program: status, as: status-crashed}
  - check: {title: broker after the crash, fact: broker, row: {messages: 1, pending: 0, ack_pending: 1}}
  - check: {title: ledger after the crash, fact: ledger, rows: [[contracts, 25]]}
  - run: {program: consume, as: again, prints: ["RECEIVED msg=M1 DUPLICATE", "RESULT NOTHING"]}
  - run: {program: status}
expect:
  - check: {worker: consume, ended: {exit: 73}}
  - check: {title: bookings by the second consumer, worker: again, line: BOOKED, count: 0}
  - check: {fact: broker, row: {messages: 1, pending: 0, ack_pending: 0, dead: 0}}
  - check: {fact: inbox, count: 1}
  - check: {fact: ledger, rows: [[contracts, 25]]}
