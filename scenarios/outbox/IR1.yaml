scenario: IR1
title: a redelivery within the retention period is a duplicate; after the purge, it is booked again
system: outbox
limits:
  - >-
    A message that is redelivered after its inbox row was purged is booked again. The retention must be longer
    than all backoffs together, plus the time that a message may wait as a dead letter.
steps:
  - run: {program: accept}
  - run: {program: publish-all}
  - run: {program: consume-all}
  # M1 is redelivered within the retention period ...
  - advance: {by: 24h}
  - run: {program: purge, as: purge-1, args: {retention: 24h}, prints: "PURGED messages=0"}
  - run:
      program: conflict
      as: inside
      args: {payload: '{"contract": "R1", "amount": 25}'}
      prints: "RESULT DUPLICATE"
  - check: {title: ledger inside the window, fact: ledger, rows: [[contracts, 25]]}
  # ... and one millisecond after it.
  - advance: {by: 1ms}
  - run: {program: purge, as: purge-2, args: {retention: 24h}, prints: "PURGED messages=1"}
  - check: {title: inbox after the purge, fact: inbox, of: ledger, rows: []}
  - run:
      program: conflict
      as: outside
      args: {payload: '{"contract": "R1", "amount": 25}'}
      prints: "RESULT BOOKED"
  - run:
      program: verify
      exit: 1
      prints: ["out of balance", "the ledger holds 50, and 25 was acknowledged"]
expect:
  - check: {title: ledger outside the window (known limit), fact: ledger, rows: [[contracts, 50]]}
  - check: {fact: inbox, count: 1}
  - check: {fact: acked, count: 3}
  - check: {fact: contracts, rows: [[R1, 25]]}
