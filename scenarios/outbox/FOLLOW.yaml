scenario: FOLLOW
title: bound parameters trace M1 from the outbox through the queue to the inbox
system: outbox
steps:
  - sql: {database: sender, run: "insert into contract (id, amount) values ('R0', 1)"}
  - start: {program: accept}
  - breakpoint: {worker: accept, event: accept-M1, phase: request}
  - check: {title: messages before M1 is written, fact: outbox, of: earlier_contracts, rows: []}
  - release: {worker: accept}
  - wait: {worker: accept}
  - start: {program: publish}
  - breakpoint: {worker: publish, event: queue-M1, phase: request}
  - check: {title: queue before M1 is written, fact: deliveries, of: unsent, rows: []}
  - release: {worker: publish, event: queue-M1}
  - breakpoint: {worker: publish, event: mark-M1, phase: request}
  - check: {title: unsent before M1 is marked, fact: unsent, column: [M1]}
  - release: {worker: publish, event: mark-M1}
  - wait: {worker: publish}
  - start: {program: consume}
  - breakpoint: {worker: consume, event: remember-M1, phase: request}
  - check: {title: inbox before M1 is written, fact: inbox, of: deliveries, rows: []}
  - release: {worker: consume}
  - wait: {worker: consume}
  - run: {program: verify, prints: "BOOKS BALANCED"}
expect:
  - check: {fact: sent, column: [M1]}
  - check: {fact: acked, rows: [[1, M1]]}
  - check: {title: M1 in the inbox, fact: inbox, field: msg_id, column: [M1]}
  - check: {fact: ledger, rows: [[contracts, 25]]}
