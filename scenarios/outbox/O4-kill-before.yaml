scenario: O4-kill-before
title: the consumer is killed between inbox and ledger; nothing is saved, and the next consumer books M1
system: outbox
steps:
  - run: {program: accept}
  - run: {program: publish}
  - start: {program: consume}
  - breakpoint: {worker: consume, event: remember, phase: reply}
  - kill: {worker: consume}
  - check: {title: inbox after the kill, fact: inbox, of: deliveries, rows: []}
  - run: {program: consume-all, prints: "RECEIVED msg=M1 BOOKED"}
  - run: {program: verify, prints: ["RECEIVER inbox=1 ledger=25", "BOOKS BALANCED"]}
expect:
  - check: {worker: consume, ended: {signal: KILL}}
  - check: {fact: ledger, rows: [[contracts, 25]]}
  - check: {fact: acked, rows: [[1, M1]]}
