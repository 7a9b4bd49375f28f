scenario: DL5
title: the redrive is killed in the middle and after its commit; one letter becomes one delivery, not two
system: outbox
steps:
  - sql:
      database: queue
      run: insert into delivery (msg_id, payload) values ('M1', 'twenty-five')
  - run: {program: consume-all, exit: 1}
  - await: {worker: consume-all, line: unreadable payload}
  - check: {title: dead letters before, fact: dead_letters, rows: [[1, 1, M1, UNREADABLE, 0, null]]}
  - start: {program: redrive, as: r1}
  - breakpoint: {worker: r1, event: queue-write, phase: reply}
  - kill: {worker: r1}
  - check: {title: deliveries after the first kill, fact: deliveries, count: 1}
  - start: {program: redrive, as: r2}
  - breakpoint: {worker: r2, event: commit, nth: 1, phase: reply}
  - kill: {worker: r2}
  - check: {title: deliveries after the second kill, fact: deliveries, count: 2}
  - run: {program: redrive, as: r3, prints: "REDRIVEN letters=0"}
expect:
  - check: {fact: deliveries, count: 2}
  - check: {title: the redriven dead letter, fact: dead_letters, field: redriven_as, column: [3]}
  - check: {fact: unacked, count: 1}
