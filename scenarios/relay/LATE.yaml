scenario: LATE
title: the delivery times out, and a later query gets the ACK; nothing is redelivered
system: relay
services:
  sink.send:
    - {answer: hang}
steps:
  - run: {program: push, args: {events: one}}
  - run: {program: run, args: {timeout: 300ms}, prints: "RESULT UNACKED item=t1-1 acks=0"}
  - check: {title: unacked after the timeout, fact: unacked, column: [t1-1]}
  - run: {program: collect, prints: "RESULT asked=1 acks=1"}
  - advance: {by: 61s}
  - run: {program: deliver, as: after, prints: RESULT NOTHING}
  - run: {program: health, prints: '"degraded":false,"issues":[],"self_consistent":true'}
  - run: {program: probe, prints: ["RESULT: OK", PROBE acked=1, PROBE unacked=0]}
expect:
  - check: {fact: acked, column: [t1-1]}
  - check: {journal: sink, count: {requests: 1, reads: 1, effects: 1}}
