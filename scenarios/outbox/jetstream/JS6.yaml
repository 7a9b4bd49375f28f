scenario: JS6
title: the broker is killed between the consumer's commit and its ack; the redelivery is detected as a duplicate
system: outbox-jetstream
ends: now
steps:
  - start: {program: broker}
  - run: {program: set-up, args: {ack-wait: 500ms}}
  - run: {program: accept}
  - run: {program: publish}
  - start: {program: consume}
  - breakpoint: {worker: consume, event: commit, nth: 1, phase: reply}
  - kill: {worker: broker}
  - release: {worker: consume}
  - wait: {worker: consume, exit: 1}
  - check: {title: ledger when the ack is lost, fact: ledger, rows: [[contracts, 25]]}
  - start: {program: broker}
  - run: {program: consume, as: again, prints: ["RECEIVED msg=M1 DUPLICATE", "RESULT NOTHING"]}
  - run: {program: status}
expect:
  - check: {fact: broker, row: {messages: 1, pending: 0, ack_pending: 0, dead: 0}}
  - check: {fact: inbox, count: 1}
  - check: {fact: ledger, rows: [[contracts, 25]]}
