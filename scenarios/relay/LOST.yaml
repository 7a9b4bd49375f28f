scenario: LOST
title: an ACK is lost; the item stays unacked and is redelivered
system: relay
services:
  sink.send:
    - {request: 2, answer: {truncate: 5}}
steps:
  - run: {program: push, args: {events: three}}
  - run: {program: run}
  - run:
      program: health
      prints: ['"degraded":false,"issues":[]', '"pushes_delivered":2,"acked":2,"sink_received":2,"unacked":1']
  - run:
      program: probe
      prints: ["RESULT: OK", PROBE acked=2, PROBE sink_acks=3, PROBE sink_acks_unheard=1]
  - check: {title: unacked after the loss, fact: unacked, column: [t1-2]}
  - advance: {by: 61s}
  - run: {program: run, as: again}
  - run: {program: probe, as: probe-again, prints: ["RESULT: OK", PROBE acked=3, PROBE sink_acks_unheard=0]}
expect:
  - check: {fact: acked, column: [t1-1, t1-3, t1-2]}
  - check: {fact: unacked, of: items, rows: []}
  - check: {fact: counted, row: {acked: 3, acks_repeated: 0}}
  - check: {journal: sink, field: ref, column: [t1-1, t1-2, t1-3, t1-2]}
  - check: {journal: sink, count: {requests: 4, effects: 3}}
