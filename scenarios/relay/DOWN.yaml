scenario: DOWN
title: the sink is down for a while; all items stay unacked, and are then delivered once
system: relay
services:
  sink.send:
    - {request: 1, accept: false, answer: reset}
    - {request: 2, accept: false, answer: {status: 503}}
    - {request: 3, accept: false, answer: reset}
steps:
  - run: {program: push, args: {events: three}}
  - run: {program: run}
  - check: {title: unacked while the sink is down, fact: unacked, column: [t1-1, t1-2, t1-3]}
  - run: {program: health, prints: ['"issues":[]', '"acked":0', '"unacked":3']}
  - run: {program: probe, prints: ["RESULT: OK", PROBE acked=0, PROBE unacked=3, PROBE sink_acks=0]}
  - advance: {by: 61s}
  - run: {program: run, as: back}
  - run: {program: health, as: health-back, prints: '"degraded":false,"issues":[],"self_consistent":true'}
  - run: {program: probe, as: probe-back, prints: ["RESULT: OK", PROBE acked=3, PROBE sink_acks=3]}
expect:
  - check: {fact: acked, column: [t1-1, t1-2, t1-3]}
  - check: {fact: unacked, of: items, rows: []}
  - check: {journal: sink, count: {requests: 6, acceptances: 3, effects: 3}}
limits:
  - The fake simulates an unreachable sink by resetting each connection.
