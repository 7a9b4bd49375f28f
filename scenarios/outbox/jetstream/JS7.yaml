scenario: JS7
title: the broker is down; the message is postponed, and sent once the broker is up
system: outbox-jetstream
ends: now
steps:
  - start: {program: broker}
  - run: {program: set-up}
  - run: {program: accept}
  - kill: {worker: broker}
  - run: {program: publish, exit: 1, prints: "RESULT PUT_OFF failures=1 delay=1s"}
  - check: {title: unsent without a broker, fact: unsent, column: [M1]}
  - start: {program: broker}
  - advance: {by: 1s}
  - run: {program: publish, as: again, prints: "RESULT SENT"}
  - run: {program: consume, prints: "RECEIVED msg=M1 BOOKED"}
  - run: {program: status}
expect:
  - check: {fact: broker, row: {messages: 1, pending: 0, ack_pending: 0}}
  - check: {fact: failures, rows: [[M1, 1]]}
  - check: {fact: ledger, rows: [[contracts, 25]]}
