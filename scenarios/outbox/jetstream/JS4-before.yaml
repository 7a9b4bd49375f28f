scenario: JS4-before
title: the consumer is killed between inbox and ledger; M1 is redelivered after AckWait, and is booked
system: outbox-jetstream
ends: now
steps:
  - start: {program: broker}
  - run: {program: set-up, args: {ack-wait: 500ms}}
  - run: {program: accept}
  - run: {program: publish}
  - start: {program: consume}
  - breakpoint: {worker: consume, event: insert inbox, phase: reply}
  - kill: {worker: consume}
  - run: {program: status, as: status-killed}
  - check: {title: broker after the kill, fact: broker, row: {messages: 1, pending: 0, ack_pending: 1}}
  - run: {program: consume, as: again, prints: ["RECEIVED msg=M1 BOOKED", "RESULT NOTHING"]}
  - run: {program: status}
expect:
  - check: {worker: consume, ended: {signal: KILL}}
  - check: {fact: broker, row: {messages: 1, pending: 0, ack_pending: 0, dead: 0}}
  - check: {fact: ledger, rows: [[contracts, 25]]}
