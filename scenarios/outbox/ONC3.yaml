scenario: ONC3
title: "negative control: inbox and ledger in two transactions; a crash in between, and M1 is never booked"
system: outbox
variant: two-transactions
steps:
  - run: {program: accept}
  - run: {program: publish-all}
  - start: {program: consume}
  - breakpoint: {worker: consume, event: commit, nth: 1, phase: reply}
  - kill: {worker: consume}
  - check: {title: inbox after the kill, fact: inbox, count: 1}
  - run: {program: consume-all, prints: ["RECEIVED msg=M1 DUPLICATE", "RESULT NOTHING"]}
  - advance: {by: 24h}
  - run: {program: consume-all, as: a-day-later, prints: "RESULT NOTHING"}
  - run:
      program: verify
      exit: 1
      prints: ["RECEIVER inbox=1 ledger=0", "the ledger holds 0, and 25 was acknowledged"]
expect:
  - check:
      exposes: a message is marked processed, but was never booked
      title: bookings
      fact: ledger
      of: inbox
      rows: []
  - check: {fact: acked, rows: [[1, M1]]}
  - check: {fact: unacked, of: deliveries, rows: []}
  - check: {fact: bookings_off, count: 1}
