scenario: AW-receiver
title: the receiver is down; the consumer postpones M1, and its successor books it once
system: outbox
steps:
  - run: {program: accept}
  - run: {program: publish-all}
  - refuse: {worker: first, database: receiver, until: {event: exit}}
  - run: {program: consume, as: first, exit: 1, prints: ["TAKEN delivery=1 msg=M1", "RESULT PUT_OFF"]}
  - check: {title: backoff during the outage, fact: rests, rows: [[1, 1, 1, true]]}
  - check: {title: inbox during the outage, fact: inbox, of: deliveries, rows: []}
  - run: {program: consume, as: too-early, prints: "RESULT NOTHING"}
  - advance: {by: 1s}
  - run: {program: consume, as: second, prints: ["TAKEN delivery=1 msg=M1 failures=1", "RESULT BOOKED"]}
  - run: {program: verify, prints: ["acked=1", "inbox=1 ledger=25", "BOOKS BALANCED"]}
expect:
  - check: {fact: ledger, rows: [[contracts, 25]]}
  - check: {fact: acked, rows: [[1, M1]]}
  - check: {fact: deliveries_unaccounted_for, of: deliveries, rows: []}
