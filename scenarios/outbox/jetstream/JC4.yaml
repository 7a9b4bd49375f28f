scenario: JC4
title: leader and publisher are killed between PubAck and mark; the next leader detects the duplicate
system: outbox-jetstream
tags: [slow]
ends: now
steps:
  - start: {program: node, as: [n1, n2, n3]}
  - run: {program: set-up, args: {replicas: 3, window: 2m}}
  - run: {program: lead, args: {node: n1}}
  - run: {program: accept}
  - start: {program: publish}
  - breakpoint: {worker: publish, event: mark-sent, phase: request}
  - run: {program: status, as: status-before}
  - check: {title: leaders before, fact: leaders, row: {stream: n1, consumer: n1}}
  - kill: {worker: n1}
  - kill: {worker: publish}
  - check: {title: unsent after the kills, fact: unsent, column: [M1]}
  - run: {program: status, as: status-next}
  - check: {title: n1 leads after its kill, fact: n1_leads, row: {stream: false, consumer: false}}
  - run: {program: publish, as: again, prints: ["QUEUED msg=M1 delivery=1(known)", "RESULT SENT"]}
  - run: {program: consume, prints: ["RECEIVED msg=M1 BOOKED", "RESULT NOTHING"]}
  - run: {program: status}
expect:
  - check: {worker: publish, ended: {signal: KILL}}
  - check: {worker: n1, ended: {signal: KILL}}
  - check: {fact: broker, row: {messages: 1, pending: 0, ack_pending: 0, dead: 0}}
  - check: {fact: sent, column: [M1]}
  - check: {fact: ledger, rows: [[contracts, 25]]}
