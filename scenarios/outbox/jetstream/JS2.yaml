scenario: JS2
title: the publisher is killed between PubAck and mark; inside the duplicate window the broker drops the duplicate
system: outbox-jetstream
ends: now
steps:
  - start: {program: broker}
  - run: {program: set-up, args: {window: 1m}}
  - run: {program: accept}
  - start: {program: publish}
  - breakpoint: {worker: publish, event: mark-sent, phase: request}
  - kill: {worker: publish}
  - check: {title: publisher output before the kill, worker: publish, line: "QUEUED msg=M1 delivery=1"}
  - run: {program: status, as: status-killed}
  - check: {title: broker after the kill, fact: broker, row: {messages: 1}}
  - check: {title: unsent after the kill, fact: unsent, column: [M1]}
  - run: {program: publish, as: again, prints: ["QUEUED msg=M1 delivery=1(known)", "RESULT SENT"]}
  - run: {program: status, as: status-again}
  - check: {title: broker after the retry, fact: broker, row: {messages: 1}}
  - run: {program: consume, prints: "RESULT BOOKED"}
  - run: {program: status}
expect:
  - check: {worker: publish, ended: {signal: KILL}}
  - check: {fact: broker, row: {messages: 1, pending: 0, ack_pending: 0, dead: 0}}
  - check: {fact: sent, column: [M1]}
  - check: {fact: ledger, rows: [[contracts, 25]]}
