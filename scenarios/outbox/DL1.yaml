scenario: DL1
title: M1 fails three times with growing backoff and is buried; M2 overtakes it; after a redrive, M1 is booked once
system: outbox
steps:
  - run: {program: accept}
  - run: {program: publish-all}
  - start: {program: consume, as: c1, args: {max-failures: 3}}
  - breakpoint: {worker: c1, event: book, nth: 1, phase: request}
  - fail: {worker: c1, sqlstate: "40001"}
  - wait: {worker: c1, exit: 1}
  - check: {title: backoff after 1 failure, fact: rests, rows: [[1, 1, 1, true]]}
  - check: {title: inbox after 1 failure, fact: inbox, of: deliveries, rows: []}
  # During its backoff, M1 is not retried and doesn't block later messages.
  - run: {program: accept, as: accept-2, args: {contract: R2, amount: "7", msg: M2}}
  - run: {program: publish-all, as: publish-2}
  - run: {program: consume-all, prints: ["TAKEN delivery=2 msg=M2", "RESULT BOOKED", "RESULT NOTHING"]}
  - advance: {by: 1s}
  - start: {program: consume, as: c2, args: {max-failures: 3}}
  - breakpoint: {worker: c2, event: book, nth: 1, phase: request}
  - fail: {worker: c2, sqlstate: "40001"}
  - wait: {worker: c2, exit: 1}
  - check: {title: backoff after 2 failures, fact: rests, rows: [[1, 2, 2, true]]}
  - advance: {by: 1999ms}
  - run: {program: consume, as: too-early, prints: "RESULT NOTHING"}
  - advance: {by: 1ms}
  - start: {program: consume, as: c3, args: {max-failures: 3}}
  - breakpoint: {worker: c3, event: book, nth: 1, phase: request}
  - fail: {worker: c3, sqlstate: "40001"}
  - wait: {worker: c3, exit: 1}
  - check: {title: dead letters after 3 failures, fact: dead_letters, rows: [[1, 1, M1, FAILURES, 3, null]]}
  - check: {title: unacked after 3 failures, fact: unacked, of: deliveries, rows: []}
  - check: {title: ledger before the redrive, fact: ledger, rows: [[contracts, 7]]}
  - run: {program: verify, prints: "dead=1 redriven=0 conflicts=0"}
  - run: {program: redrive, prints: ["REDRIVEN letter=1 msg=M1 delivery=3", "REDRIVEN letters=1"]}
  - run: {program: redrive, as: redrive-again, prints: "REDRIVEN letters=0"}
  - run: {program: consume-all, as: c4, prints: ["TAKEN delivery=3 msg=M1 failures=0", "RESULT BOOKED"]}
  - run: {program: verify, as: verify-end, prints: ["dead=0 redriven=1 conflicts=0", "BOOKS BALANCED"]}
expect:
  - check: {fact: ledger, rows: [[contracts, 32]]}
  - check: {fact: inbox, count: 2}
  - check: {fact: dead_letters, rows: [[1, 1, M1, FAILURES, 3, 3]]}
  - check:
      fact: deliveries
      rows: [[1, M1, 25, false, true], [2, M2, 7, true, false], [3, M1, 25, true, false]]
  - check: {fact: deliveries_unaccounted_for, of: deliveries, rows: []}
  - check: {worker: c3, line: "RESULT BURIED"}
