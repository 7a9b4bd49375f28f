scenario: RN-A
title: "negative control: no early return after a failed validation; three invalid events reach the sink"
system: relay
variant: no-early-return
steps:
  - run: {program: push, args: {events: wrong-version}, prints: "RESULT pushed=3 refused=0"}
  - run: {program: run}
  - run: {program: health, exit: 2, prints: '"issues":["version_mismatch_acked=3"]'}
  - run: {program: probe, exit: 2, prints: [BAD version_mismatch_in_queue=3, "RESULT: BAD"]}
expect:
  - check:
      exposes: three events with the wrong version were queued and delivered
      fact: acked
      column: [t1-101, t1-102, t1-103]
  - check: {fact: refused, rows: [[t1, core-version-mismatch, 3]]}
  - check: {journal: sink, count: {requests: 3, effects: 3}}
