scenario: O6
title: M1 is redelivered with amount 99; refused with exit 3, a dead letter at once, and the queue goes on
system: outbox
steps:
  - run: {program: accept}
  - run: {program: publish-all}
  - run: {program: consume-all}
  - run: {program: accept, as: another, args: {contract: R2, amount: "7", msg: M2}}
  - run:
      program: conflict
      exit: 3
      prints:
        - "TAKEN delivery=2 msg=M1 failures=0"
        - "payload conflict: message M1 was processed as"
        - "RESULT CONFLICT"
  - run:
      program: verify
      prints:
        - "QUEUE deliveries=2 acked=1 unacked=0 dead=1 redriven=0 conflicts=1"
        - "RECEIVER inbox=1 ledger=25"
  - check: {title: ledger after the conflict, fact: ledger, rows: [[contracts, 25]]}
  # Later messages are not blocked.
  - run: {program: publish-all, as: publish-more, prints: "QUEUED msg=M2 delivery=3"}
  - run: {program: consume-all, as: consume-more, prints: "RECEIVED msg=M2 BOOKED"}
  - run:
      program: verify
      as: verify-end
      prints: ["RECEIVER inbox=2 ledger=32", "BOOKS BALANCED"]
expect:
  - check: {worker: conflict, ended: {exit: 3}}
  - check:
      fact: inbox
      rows: [[M1, '{"amount": 25, "contract": "R1"}'], [M2, '{"amount": 7, "contract": "R2"}']]
  - check: {title: ledger at the end, fact: ledger, rows: [[contracts, 32]]}
  - check:
      fact: deliveries
      rows: [[1, M1, 25, true, false], [2, M1, 99, false, true], [3, M2, 7, true, false]]
  - check: {fact: dead_letters, rows: [[1, 2, M1, CONFLICT, 0, null]]}
  - check:
      fact: dead_letter_errors
      matches: 'payload conflict: message M1 was processed as \{"amount": 25.*came again as .*"amount": 99'
  - check: {fact: deliveries_unaccounted_for, of: deliveries, rows: []}
