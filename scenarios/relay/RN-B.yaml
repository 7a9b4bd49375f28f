scenario: RN-B
title: "negative control: the relay uses the requested capacity; each event counts a mismatch"
system: relay
variant: capacity-asked-for
steps:
  - run: {program: push, args: {events: eight}, prints: "RESULT pushed=8 refused=0"}
  - run: {program: run}
  - run: {program: health, exit: 2, prints: '"issues":["queue_capacity_mismatch=8"],"self_consistent":false'}
  - run:
      program: probe
      exit: 2
      prints:
        - PROBE queue_capacity_bytes=262144
        - BAD the relay claims queue_capacity_mismatch=8
        - "RESULT: BAD"
expect:
  - check:
      exposes: eight events were checked against the wrong capacity, 16384 bytes
      fact: mismatches
      rows: [[t1, 8]]
  - check: {fact: queue, row: {records: 8, used_bytes: 0, capacity_bytes: 262144}}
  - check: {journal: sink, count: {requests: 8, effects: 8}}
