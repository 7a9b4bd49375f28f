scenario: SV-booking-silent
title: the reply to the booking's COMMIT never arrives; M1 stays locked, and is later detected as a duplicate
system: outbox
steps:
  - run: {program: accept}
  - run: {program: publish-all}
  - start: {program: consume}
  - breakpoint: {worker: consume, event: commit, nth: 1, phase: reply}
  - blackhole: {worker: consume}
  - run: {program: consume-all, as: meanwhile, prints: "RESULT NOTHING"}
  - check: {title: ledger while blackholed, fact: ledger, rows: [[contracts, 25]]}
  - check: {title: unacked while blackholed, fact: unacked, rows: [[1, M1]]}
  - kill: {worker: consume}
  - run: {program: consume-all, prints: ["TAKEN delivery=1 msg=M1", "RESULT DUPLICATE"]}
  - run: {program: verify, prints: ["acked=1", "inbox=1 ledger=25", "BOOKS BALANCED"]}
expect:
  - check: {fact: ledger, rows: [[contracts, 25]]}
  - check: {fact: acked, rows: [[1, M1]]}
