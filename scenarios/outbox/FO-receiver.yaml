scenario: FO-receiver
title: the receiver's failover loses a booking; its delivery is already acknowledged, so it is never booked again
system: outbox
tags: [slow]
limits:
  - "With asynchronous replication, a failover can lose a booking that is already acked. The audit reports it."
steps:
  - run: {program: accept}
  - run: {program: publish-all}
  - database: {name: receiver, do: detach}
  - run: {program: consume-all, prints: "RECEIVED msg=M1 BOOKED"}
  - check: {title: ledger before the failover, fact: ledger, rows: [[contracts, 25]]}
  - database: {name: receiver, do: promote}
  - run: {program: consume-all, as: again, prints: RESULT NOTHING}
  - run: {program: verify, prints: "the ledger holds 0, and 25 was acknowledged", exit: 1}
expect:
  - check: {fact: acked, rows: [[1, M1]]}
  - check: {title: the booking is gone, fact: ledger, of: acked, rows: []}
