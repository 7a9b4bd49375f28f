scenario: STRAY
title: the sink ACKs an item that it never got; it frees nothing, and both health and probe say so
system: relay
services:
  sink.send: [{request: 1, answer: {body: '{"acks":["t1-99"]}'}}]
steps:
  - run: {program: push, args: {events: one}}
  - run: {program: run, prints: "RESULT UNACKED item=t1-1 acks=0"}
  - run: {program: health, exit: 2, prints: '"issues":["sink_received=1 acked=0"]'}
  - run: {program: probe, exit: 2, prints: [BAD sink_acks_of_unknown_items=1, "RESULT: BAD"]}
expect:
  - check: {fact: unacked, column: [t1-1]}
  - check: {fact: counted, row: {acked: 0}}
  - check: {journal: sink, count: {requests: 1}}
