scenario: OVERTAKEN
title: two relays get an ACK for the same item; it counts only once
system: relay
steps:
  - run: {program: push, args: {events: one}}
  - start: {program: deliver, as: slow}
  - breakpoint: {worker: slow, event: lock-acked, phase: request} # it has the ACK, and has not saved it
  - advance: {by: 61s}
  - run: {program: deliver, as: quick, prints: "RESULT ACKED item=t1-1 acks=1"}
  - check: {title: acked by the faster relay, fact: acked, column: [t1-1]}
  - release: {worker: slow}
  - wait: {worker: slow}
  - run: {program: health, prints: ['"degraded":false,"issues":[]', '"acks_repeated":1']}
  - run: {program: probe, prints: ["RESULT: OK", PROBE acked=1, PROBE sink_acks=1]}
expect:
  - check: {worker: slow, line: "RESULT ACKED item=t1-1 acks=0"}
  - check: {fact: counted, row: {acked: 1, acks_repeated: 1}}
  - check: {fact: unacked, of: items, rows: []}
  - check: {journal: sink, count: {requests: 2, effects: 1}}
