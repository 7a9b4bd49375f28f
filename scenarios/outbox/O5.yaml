scenario: O5
title: recovery from both crashes; two deliveries acknowledged, one inbox row, 25 booked
system: outbox
limits:
  - "Effectively once in the receiver's database; a message can still be delivered twice."
steps:
  - run: {program: accept}
  - start: {program: publish, as: first}
  - breakpoint: {worker: first, event: commit, nth: 1, phase: reply}
  - kill: {worker: first}
  - run: {program: publish, as: second, prints: "RESULT SENT"}
  - start: {program: consume, as: third}
  - breakpoint: {worker: third, event: commit, nth: 1, phase: reply}
  - kill: {worker: third}
  - check: {title: inbox after the kill, as: booked, fact: inbox, count: 1}
  - check: {title: ledger after the kill, fact: ledger, row: {amount: 25}}
  - run:
      program: consume-all
      as: fourth
      prints:
        - "TAKEN delivery=1 msg=M1"
        - "TAKEN delivery=2 msg=M1"
        - "RECEIVED msg=M1 DUPLICATE"
        - "RESULT NOTHING"
  # One new process reads all three databases.
  - run:
      program: verify
      prints:
        - "SENDER contracts=1 unsent=0 sent=1"
        - "QUEUE deliveries=2 acked=2 unacked=0 dead=0 redriven=0 conflicts=0"
        - "RECEIVER inbox=1 ledger=25"
        - "BOOKS BALANCED"
expect:
  - check: {worker: first, ended: {signal: KILL}}
  - check: {worker: third, ended: {signal: KILL}}
  - check: {title: bookings during recovery, worker: fourth, line: BOOKED, count: 0}
  - check: {fact: sent, column: [M1]}
  - check: {fact: acked, rows: [[1, M1], [2, M1]]}
  - check: {fact: unacked, of: deliveries, rows: []}
  - check: {title: inbox at the end, fact: inbox, unchanged_since: booked}
  - check: {fact: ledger, rows: [[contracts, 25]]}
  - check: {fact: dead_letters, of: deliveries, rows: []}
  - check: {fact: bookings_off, of: inbox, rows: []}
