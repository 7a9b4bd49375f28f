scenario: RN-I
title: "negative control: a repeated ACK counts again; one item counts as two, and health doesn't notice"
system: relay
variant: ack-counted-each-time
steps:
  - run: {program: push, args: {events: one}}
  - start: {program: deliver, as: slow}
  - breakpoint: {worker: slow, event: lock-acked, phase: request} # it has the ACK, and has not saved it
  - advance: {by: 61s}
  - run: {program: deliver, as: quick, prints: "RESULT ACKED item=t1-1 acks=1"}
  - release: {worker: slow}
  - wait: {worker: slow}
  - run: {program: health, prints: '"degraded":false,"issues":[],"self_consistent":true'}
  - run: {program: probe, exit: 2, prints: ["BAD the relay claims acked=2, and it is 1", "RESULT: BAD"]}
expect:
  - check:
      exposes: two ACKs are counted for one item
      fact: counted
      row: {pushed: 1, acked: 2}
  - check: {fact: acked, column: [t1-1]}
  - check: {journal: sink, count: {requests: 2, effects: 1}}
