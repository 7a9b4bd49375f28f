scenario: JC6
title: a leader without a majority acknowledges nothing; M1 is postponed, and sent when the majority is back
system: outbox-jetstream
clock: {frozen: false}
tags: [slow]
limits:
  - "Whether the isolated leader kept M1 shows only once the majority is back; the number of retries varies."
ends: now
steps:
  - start: {program: node, as: [n1, n2, n3]}
  - run: {program: set-up, args: {replicas: 3, window: 2m}}
  - run: {program: lead, args: {node: n3}}
  - run: {program: accept}
  - run: {program: status, as: status-before}
  - check: {title: leaders before, fact: leaders, row: {stream: n3, consumer: n3}}
  - kill: {worker: n1}
  - kill: {worker: n2}
  - start: {program: publisher, args: {timeout: 2s}}
  - wait: {worker: publisher, line: "RESULT PUT_OFF failures=1"}
  - check: {title: unsent without a majority, fact: unsent, column: [M1]}
  - start: {program: node, as: n2}
  - wait: {worker: publisher, line: RESULT SENT}
  - kill: {worker: publisher}
  - run: {program: consume, prints: ["RECEIVED msg=M1 BOOKED", "RESULT NOTHING"]}
  - run: {program: status}
expect:
  - check: {fact: broker, row: {messages: 1, pending: 0, ack_pending: 0, dead: 0}}
  - check: {fact: sent, column: [M1]}
  - check: {fact: ledger, rows: [[contracts, 25]]}
