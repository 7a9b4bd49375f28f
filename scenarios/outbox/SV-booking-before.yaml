scenario: SV-booking-before
title: the receiver's connection is lost before the booking's COMMIT arrives; M1 is booked after its backoff
system: outbox
steps:
  - run: {program: accept}
  - run: {program: publish-all}
  - start: {program: consume}
  - breakpoint: {worker: consume, event: commit, nth: 1, phase: request}
  - sever: {worker: consume}
  - wait: {worker: consume, exit: 1}
  - check: {title: queue after the loss, fact: rests, rows: [[1, 1, 1, true]]}
  - advance: {by: 1s}
  - run: {program: consume-all, prints: ["TAKEN delivery=1 msg=M1 failures=1", "RESULT BOOKED"]}
  - run: {program: verify, prints: ["acked=1", "inbox=1 ledger=25", "BOOKS BALANCED"]}
expect:
  - check: {fact: ledger, rows: [[contracts, 25]]}
  - check: {fact: acked, rows: [[1, M1]]}
