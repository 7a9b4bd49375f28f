scenario: JC3
title: the leader is killed between the consumer's commit and its ack; M1 is still unacked on the next leader
system: outbox-jetstream
tags: [slow]
ends: now
steps:
  - start: {program: node, as: [n1, n2, n3]}
  - run: {program: set-up, args: {replicas: 3, ack-wait: 500ms}}
  - run: {program: lead, args: {node: n1}}
  - run: {program: accept}
  - run: {program: publish}
  - start: {program: consume}
  - breakpoint: {worker: consume, event: commit, nth: 1, phase: reply}
  - run: {program: status, as: status-before}
  - check: {title: leaders before, fact: leaders, row: {stream: n1, consumer: n1}}
  - check: {title: broker before, fact: broker, row: {messages: 1, pending: 0, ack_pending: 1}}
  - kill: {worker: n1}
  - release: {worker: consume}
  - wait: {worker: consume, exit: 1}
  - check: {title: ledger when the ack is lost, fact: ledger, rows: [[contracts, 25]]}
  - run: {program: status, as: status-next}
  - check: {title: n1 leads after its kill, fact: n1_leads, row: {stream: false, consumer: false}}
  - check: {title: new leader's status, fact: broker, row: {messages: 1, pending: 0, ack_pending: 1}}
  - run: {program: consume, as: again, prints: ["RECEIVED msg=M1 DUPLICATE", "RESULT NOTHING"]}
  - run: {program: status}
expect:
  - check: {worker: n1, ended: {signal: KILL}}
  - check: {title: bookings by the second consumer, worker: again, line: BOOKED, count: 0}
  - check: {fact: broker, row: {messages: 1, pending: 0, ack_pending: 0, dead: 0}}
  - check: {fact: inbox, count: 1}
  - check: {fact: ledger, rows: [[contracts, 25]]}
