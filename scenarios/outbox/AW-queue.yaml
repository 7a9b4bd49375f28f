scenario: AW-queue
title: the queue is down; the publisher postpones M1, and its successor delivers it once
system: outbox
steps:
  - run: {program: accept}
  - refuse: {worker: first, database: queue, until: {event: exit}}
  - run: {program: publish, as: first, exit: 1}
  - await: {worker: first, line: connections are refused now}
  - check: {title: backoff during the outage, fact: outbox_rests, rows: [[M1, 1, 1, true]]}
  - check: {title: deliveries during the outage, fact: deliveries, of: outbox, rows: []}
  - advance: {by: 1s}
  - run: {program: publish, as: second, prints: "RESULT SENT"}
  - run: {program: consume, prints: "RESULT BOOKED"}
  - run: {program: verify, prints: ["acked=1", "inbox=1 ledger=25", "BOOKS BALANCED"]}
expect:
  - check: {fact: sent, rows: [[M1]]}
  - check: {fact: deliveries, count: 1}
  - check: {fact: ledger, rows: [[contracts, 25]]}
