scenario: JS4
title: the consumer is killed between its commit and its ack; after AckWait, the redelivery is detected as a duplicate
system: outbox-jetstream
ends: now
steps:
  - start: {program: broker}
  - run: {program: set-up, args: {ack-wait: 500ms}}
  - run: {program: accept}
  - run: {program: publish}
  - start: {program: consume}
  - breakpoint: {worker: consume, event: commit, nth: 1, phase: reply}
  - kill: {worker: consume}
  - run: {program: status, as: status-killed}
  - check: {title: broker after the kill, fact: broker, row: {messages: 1, pending: 0, ack_pending: 1}}
  - check: {title: ledger after the kill, fact: ledger, rows: [[contracts, 25]]}
  - run: {program: consume, as: again, prints: ["RECEIVED msg=M1 DUPLICATE", "RESULT NOTHING"]}
  - run: {program: status}
expect:
  - check: {worker: consume, ended: {signal: KILL}}
  - check: {title: bookings by the second consumer, worker: again, line: BOOKED, count: 0}
  - check: {fact: broker, row: {messages: 1, pending: 0, ack_pending: 0, dead: 0}}
  - check: {fact: inbox, count: 1}
  - check: {fact: ledger, rows: [[contracts, 25]]}
