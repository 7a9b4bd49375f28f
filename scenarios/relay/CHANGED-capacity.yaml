scenario: CHANGED-capacity
title: the contract's capacity differs from the queue's; each event counts a mismatch
system: relay
steps:
  - run: {program: push, args: {events: three}}
  - run: {program: push, as: push-changed, args: {conf: conf/other-capacity, events: four}}
  - run: {program: report, args: {conf: conf/other-capacity}}
  - run:
      program: health
      args: {conf: conf/other-capacity}
      exit: 2
      prints: '"issues":["queue_capacity_mismatch=4"],"self_consistent":false'
  - run:
      program: probe
      args: {conf: conf/other-capacity}
      exit: 2
      prints: ["BAD the queue has 262144 bytes, the contract says 524288", "RESULT: BAD"]
expect:
  - check: {fact: queue, row: {records: 4, capacity_bytes: 262144}}
  - check: {fact: mismatches, rows: [[t1, 4]]}
  - check: {fact: unacked, column: [t1-1, t1-2, t1-3, t1-4]}
