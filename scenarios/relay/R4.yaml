scenario: R4
title: the sink ACKs out of order, late, twice and in part; each ACK clears exactly one item
system: relay
services:
  sink.send:
    - {request: 1, answer: {body: '{"acks":[]}'}}
    - {request: 2, answer: {body: '{"acks":["t1-2"]}'}}
    - {request: 3, answer: {body: '{"acks":["t1-1","t1-1"]}'}}
    - {request: 4, answer: {body: '{"acks":["t1-2","t1-4"]}'}}
steps:
  - run: {program: push, args: {events: four}}
  - run: {program: deliver, as: first, prints: "RESULT UNACKED item=t1-1 acks=0"}
  - check: {title: unacked when the first ACK is withheld, fact: unacked, column: [t1-1, t1-2, t1-3, t1-4]}
  - run: {program: deliver, as: second, prints: "RESULT ACKED item=t1-2 acks=1"}
  - check: {title: unacked after the ACK of the second, fact: unacked, column: [t1-1, t1-3, t1-4]}
  - run: {program: deliver, as: third, prints: "RESULT UNACKED item=t1-3 acks=1"}
  - check: {title: unacked after the late ACK of the first, fact: unacked, column: [t1-3, t1-4]}
  - run: {program: deliver, as: fourth, prints: "RESULT ACKED item=t1-4 acks=1"}
  - run: {program: health, prints: ['"issues":[]', '"acks_repeated":2']}
  - run: {program: probe, prints: ["RESULT: OK", PROBE acked=3, PROBE unacked=1, PROBE sink_acks=3]}
expect:
  - check: {fact: unacked, column: [t1-3]}
  - check: {fact: acked, column: [t1-2, t1-1, t1-4]}
  - check: {fact: counted, row: {acked: 3, acks_repeated: 2}}
  - check: {journal: sink, count: {requests: 4, effects: 4}}
