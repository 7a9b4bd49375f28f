scenario: EARLY
title: the sink ACKs an item before it is sent; it is never delivered, and both health and probe report that
system: relay
services:
  sink.send: [{request: 1, answer: {body: '{"acks":["t1-1","t1-2"]}'}}]
steps:
  - run: {program: push, args: {events: three}}
  - run: {program: run, prints: "RESULT ACKED item=t1-1 acks=2"}
  - run: {program: health, exit: 2, prints: '"issues":["acked=3 pushes_delivered=2"]'}
  - run: {program: probe, exit: 2, prints: [BAD acked_without_delivery=1, "RESULT: BAD"]}
expect:
  - check: {fact: acked, column: [t1-1, t1-2, t1-3]}
  - check: {fact: counted, row: {acked: 3}}
  - check: {journal: sink, field: ref, column: [t1-1, t1-3]}
