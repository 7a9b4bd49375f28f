scenario: JC2
title: the leader of three brokers is killed after its PubAck; the next has M1, which is booked once
system: outbox-jetstream
tags: [slow]
ends: now
steps:
  - start: {program: node, as: [n1, n2, n3]}
  - run: {program: set-up, args: {replicas: 3}}
  - run: {program: lead, args: {node: n1}}
  - run: {program: accept}
  - start: {program: publish}
  - breakpoint: {worker: publish, event: mark-sent, phase: request}
  - wait: {worker: publish, line: QUEUED}
  - run: {program: status, as: status-before}
  - check: {title: leaders before, fact: leaders, row: {stream: n1, consumer: n1}}
  - kill: {worker: n1}
  - release: {worker: publish}
  - wait: {worker: publish}
  - run: {program: status, as: status-next}
  - check: {title: n1 leads after its kill, fact: n1_leads, row: {stream: false, consumer: false}}
  - check: {title: new leader's status, fact: broker, row: {messages: 1, ack_pending: 0, dead: 0}}
  - run: {program: consume, prints: ["RECEIVED msg=M1 BOOKED", "RESULT NOTHING"]}
  - run: {program: status}
expect:
  - check: {worker: n1, ended: {signal: KILL}}
  - check: {fact: broker, row: {messages: 1, pending: 0, ack_pending: 0, dead: 0}}
  - check: {fact: sent, column: [M1]}
  - check: {fact: inbox, count: 1}
  - check: {fact: ledger, rows: [[contracts, 25]]}
