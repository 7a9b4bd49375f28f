scenario: JC1
title: three brokers form a cluster; nothing goes wrong
system: outbox-jetstream
tags: [slow]
ends: now
steps:
  - start: {program: node, as: [n1, n2, n3]}
  - run: {program: set-up, args: {replicas: 3}}
  - run: {program: lead, args: {node: n1}}
  - run: {program: accept}
  - run: {program: publish, prints: ["QUEUED msg=M1 delivery=1", "RESULT SENT", "RESULT NOTHING"]}
  - run: {program: consume, prints: ["TAKEN delivery=1.1 msg=M1 failures=0", "RESULT BOOKED"]}
  - run: {program: status}
expect:
  - check: {fact: leaders, row: {stream: n1, consumer: n1}}
  - check: {fact: broker, row: {messages: 1, pending: 0, ack_pending: 0, dead: 0}}
  - check: {fact: sent, column: [M1]}
  - check: {fact: ledger, rows: [[contracts, 25]]}
