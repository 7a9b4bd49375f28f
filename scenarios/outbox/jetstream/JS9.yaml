scenario: JS9
title: the publisher exits between PubAck and mark, twice; the broker detects the duplicate, M1 stays unsent
system: outbox-jetstream
variant: crash-after-pub-ack
ends: now
steps:
  - start: {program: broker}
  - run: {program: set-up, args: {window: 1m}}
  - run: {program: accept}
  - run: {program: publish, exit: 73, prints: ["QUEUED msg=M1 delivery=1", "CRASH after-pub-ack"]}
  - run: {program: status, as: status-crashed}
  - check: {title: broker after the crash, fact: broker, row: {messages: 1}}
  - check: {title: unsent after the crash, fact: unsent, column: [M1]}
  - run: {program: publish, as: again, exit: 73, prints: ["delivery=1(known)", "CRASH after-pub-ack"]}
  - run: {program: status}
expect:
  - check: {worker: publish, ended: {exit: 73}}
  - check: {worker: again, ended: {exit: 73}}
  - check: {fact: broker, row: {messages: 1}}
  - check: {fact: unsent, column: [M1]}
  - check: {fact: inbox, of: unsent, rows: []}
  - check: {fact: ledger, of: unsent, rows: []}
