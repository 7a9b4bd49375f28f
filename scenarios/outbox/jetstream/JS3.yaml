scenario: JS3
title: the publisher is killed between PubAck and mark; outside the window M1 is kept twice, and booked once
system: outbox-jetstream
ends: now
steps:
  - start: {program: broker}
  - run: {program: set-up, args: {window: 100ms}}
  - run: {program: accept}
  - start: {program: publish}
  - breakpoint: {worker: publish, event: mark-sent, phase: request}
  - kill: {worker: publish}
  - run: {program: outlast, prints: "WINDOW OVER"}
  - run: {program: publish, as: again, prints: ["QUEUED msg=M1", "RESULT SENT"]}
  - run: {program: status, as: status-again}
  - check: {title: broker after the retry, fact: broker, row: {messages: 2}}
  - run: {program: consume, prints: ["RECEIVED msg=M1 BOOKED", "RECEIVED msg=M1 DUPLICATE", "RESULT NOTHING"]}
  - run: {program: status}
expect:
  - check: {worker: publish, ended: {signal: KILL}}
  - check: {worker: again, line: "(known)", count: 0}
  - check: {fact: broker, row: {messages: 2, pending: 0, ack_pending: 0, dead: 0}}
  - check: {fact: sent, column: [M1]}
  - check: {fact: inbox, count: 1}
  - check: {fact: ledger, rows: [[contracts, 25]]}
