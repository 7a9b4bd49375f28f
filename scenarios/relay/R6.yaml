scenario: R6
title: nothing goes wrong; three events are acked, health exits with 0 and the probe agrees
system: relay
steps:
  - run: {program: health, as: health-before, exit: 2}
  - await: {worker: health-before, line: no report}
  - run: {program: push, args: {events: three}, prints: "RESULT pushed=3 refused=0"}
  - run: {program: run}
  - run: {program: health, prints: '"degraded":false,"issues":[],"self_consistent":true'}
  - run: {program: probe, prints: ["RESULT: OK", PROBE acked=3, PROBE sink_acks=3, PROBE unacked=0]}
expect:
  - check: {fact: items, rows: [[t1-1, 85, true, 1, false], [t1-2, 85, true, 1, false], [t1-3, 85, true, 1, false]]}
  - check: {fact: unacked, of: items, rows: []}
  - check: {journal: sink, field: ref, column: [t1-1, t1-2, t1-3]}
  - check: {journal: sink, count: {requests: 3, effects: 3}}
