scenario: CP1
title: a publisher skips the message that another holds; M1 is delivered once
system: outbox
steps:
  - run: {program: accept}
  - start: {program: publish, as: p1}
  - breakpoint: {worker: p1, event: queue-write, nth: 1, phase: request}
  - run: {program: publish, as: p2, prints: "RESULT NOTHING"}
  - check: {title: queue while M1 is held, fact: deliveries, of: outbox, rows: []}
  - release: {worker: p1}
  - wait: {worker: p1}
  - run: {program: publish, as: p3, prints: "RESULT NOTHING"}
  - run: {program: verify, prints: ["SENDER contracts=1 unsent=0 sent=1", "QUEUE deliveries=1"]}
expect:
  - check: {title: deliveries of M1, fact: deliveries, count: 1}
  - check: {fact: sent, column: [M1]}
  - check: {worker: p1, line: "RESULT SENT"}
