scenario: SV-queue-after
title: the reply to the queue's COMMIT is lost; M1 is resent after its backoff, and booked once
system: outbox
steps:
  - run: {program: accept}
  - start: {program: publish}
  - breakpoint: {worker: publish, event: commit, nth: 1, phase: reply}
  - sever: {worker: publish}
  - wait: {worker: publish, exit: 1}
  - check: {title: queue after the loss, fact: deliveries, rows: [[1, M1, 25, false, false]]}
  - check: {title: outbox after the loss, fact: outbox_rests, rows: [[M1, 1, 1, true]]}
  - run: {program: verify, prints: ["SENDER contracts=1 unsent=1 sent=0", "QUEUE deliveries=1"]}
  - advance: {by: 1s}
  - run: {program: publish-all, prints: ["QUEUED msg=M1 delivery=2", "RESULT SENT"]}
  - run: {program: consume-all, prints: ["RECEIVED msg=M1 BOOKED", "RECEIVED msg=M1 DUPLICATE"]}
  - run: {program: verify, as: verify-end, prints: ["acked=2", "inbox=1 ledger=25", "BOOKS BALANCED"]}
expect:
  - check: {worker: publish, line: "RESULT PUT_OFF"}
  - check: {fact: acked, rows: [[1, M1], [2, M1]]}
  - check: {fact: sent, column: [M1]}
  - check: {fact: ledger, rows: [[contracts, 25]]}
