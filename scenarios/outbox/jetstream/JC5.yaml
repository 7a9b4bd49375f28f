scenario: JC5
title: the killed leader restarts; it leads again only after it has caught up
system: outbox-jetstream
tags: [slow]
ends: now
steps:
  - start: {program: node, as: [n1, n2, n3]}
  - run: {program: set-up, args: {replicas: 3}}
  - run: {program: lead, args: {node: n1}}
  - run: {program: accept}
  - run: {program: publish}
  - run: {program: status, as: status-before}
  - check: {title: leaders before, fact: leaders, row: {stream: n1, consumer: n1}}
  - kill: {worker: n1}
  - run: {program: status, as: status-next}
  - check: {title: n1 leads after its kill, fact: n1_leads, row: {stream: false, consumer: false}}
  - run: {program: accept, as: accept-2, args: {contract: R2, amount: "7", msg: M2}}
  - run: {program: publish, as: publish-2, prints: "QUEUED msg=M2 delivery=2"}
  - run: {program: consume, prints: ["RECEIVED msg=M1 BOOKED", "RECEIVED msg=M2 BOOKED", "RESULT NOTHING"]}
  - start: {program: node, as: n1}
  - run: {program: lead, as: lead-again, args: {node: n1}}
  - run: {program: status}
  - check: {title: leaders again, fact: leaders, row: {stream: n1, consumer: n1}}
  - check: {title: n1's status, fact: broker, row: {messages: 2, pending: 0, ack_pending: 0, dead: 0}}
  - run: {program: accept, as: accept-3, args: {contract: R3, amount: "10", msg: M3}}
  - run: {program: publish, as: publish-3, prints: "QUEUED msg=M3 delivery=3"}
  - run: {program: consume, as: next, prints: ["TAKEN delivery=3.1 msg=M3", "RECEIVED msg=M3 BOOKED", "RESULT NOTHING"]}
  - run: {program: status, as: status-last}
expect:
  - check: {fact: broker, row: {messages: 3, pending: 0, ack_pending: 0, dead: 0}}
  - check: {title: redeliveries by n1, worker: next, line: DUPLICATE, count: 0}
  - check: {fact: sent, column: [M1, M2, M3]}
  - check: {fact: inbox, count: 3}
  - check: {fact: ledger, rows: [[contracts, 42]]}
