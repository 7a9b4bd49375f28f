scenario: SV-booking-after
title: the reply to the booking's COMMIT is lost; M1 is redelivered after its backoff, and detected as a duplicate
system: outbox
steps:
  - run: {program: accept}
  - run: {program: publish-all}
  - start: {program: consume}
  - breakpoint: {worker: consume, event: commit, nth: 1, phase: reply}
  - sever: {worker: consume}
  - wait: {worker: consume, exit: 1}
  - check: {title: ledger after the loss, as: booked, fact: ledger, rows: [[contracts, 25]]}
  - check: {title: queue after the loss, fact: rests, rows: [[1, 1, 1, true]]}
  - run: {program: verify, prints: ["unacked=1", "inbox=1 ledger=25", "BOOKS UNDER WAY"]}
  - advance: {by: 1s}
  - run: {program: consume-all, prints: ["TAKEN delivery=1 msg=M1 failures=1", "RESULT DUPLICATE"]}
  - run: {program: verify, as: verify-end, prints: ["acked=1", "inbox=1 ledger=25", "BOOKS BALANCED"]}
expect:
  - check: {worker: consume, line: "RESULT PUT_OFF"}
  - check: {title: ledger at the end, fact: ledger, unchanged_since: booked}
  - check: {fact: acked, rows: [[1, M1]]}
  - check: {fact: inbox, count: 1}
