scenario: JS8
title: M1 is resent with amount 99; inside the window the broker drops it, outside it becomes a dead letter
system: outbox-jetstream
limits:
  - "The broker compares message ids, not payloads: a conflict inside its duplicate window is never delivered."
ends: now
steps:
  - start: {program: broker}
  - run: {program: set-up, args: {window: 100ms}}
  - run: {program: accept}
  - run: {program: publish}
  - run: {program: consume}
  - sql: {database: sender, run: "update outbox set sent_at = null, amount = 99"}
  - run: {program: outlast}
  - run: {program: publish, as: outside, prints: "RESULT SENT"}
  - run: {program: consume, as: conflicting, exit: 3, prints: ["payload conflict", "RESULT CONFLICT"]}
  - run: {program: status, as: status-conflict}
  - check: {title: broker after the conflict, fact: broker, row: {messages: 2, pending: 0, ack_pending: 0, dead: 1}}
  - run: {program: set-up, as: longer-window, args: {window: 1m}}
  - run: {program: accept, as: accept-2, args: {contract: R2, amount: "7", msg: M2}}
  - run: {program: publish, as: inside}
  - sql: {database: sender, run: "update outbox set sent_at = null, amount = 99 where msg_id = 'M2'"}
  - run: {program: publish, as: inside-again, prints: "(known)"}
  - run: {program: consume, as: unaware, prints: "RECEIVED msg=M2 BOOKED"}
  - run: {program: status}
expect:
  - check: {worker: conflicting, ended: {exit: 3}}
  - check: {fact: broker, row: {messages: 3, pending: 0, ack_pending: 0, dead: 1}}
  - check: {fact: ledger, rows: [[contracts, 32]]}
  - check: {fact: inbox, count: 2}
