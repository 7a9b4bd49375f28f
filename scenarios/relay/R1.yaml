scenario: R1
title: three events have the wrong version; none is queued or sent, and health exits with 2
system: relay
steps:
  - run: {program: push, args: {events: wrong-version}, exit: 2, prints: "RESULT pushed=3 refused=3"}
  - run: {program: deliver, prints: RESULT NOTHING}
  - run: {program: health, exit: 2, prints: '"issues":["version_mismatch_acked=3"]'}
  - run:
      program: probe
      prints: ["RESULT: OK", PROBE records=0, PROBE acked=0, PROBE unacked=0, PROBE sink_acks=0]
expect:
  - check: {fact: queue, row: {records: 0, written_bytes: 0, capacity_bytes: 262144}}
  - check: {fact: refused, rows: [[t1, core-version-mismatch, 3]]}
  - check: {journal: sink, count: {requests: 0, acceptances: 0}}
