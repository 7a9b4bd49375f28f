scenario: LIMIT-one
title: a tenant is at its limit, and its latest item is acked; exactly one more event is admitted
system: relay
services:
  sink.send:
    - {answer: {body: '{"acks":[]}'}} # admitted items stay unacked
  sink.query:
    - {request: 8}
    - {answer: {body: '{"acks":[]}'}}
steps:
  - run: {program: push, args: {events: twelve}, exit: 2, prints: "RESULT pushed=12 refused=4"}
  - run: {program: run}
  - check: {title: at the limit, fact: unacked, count: 8}
  - run: {program: collect, prints: "RESULT asked=8 acks=1"}
  - check: {title: after one ACK, fact: unacked, column: [t1-1, t1-2, t1-3, t1-4, t1-5, t1-6, t1-7]}
  - run:
      program: push
      as: push-more
      args: {events: two-more}
      exit: 2
      prints: [ADMITTED item=t1-13, "REFUSED line=2 tenant-overlimit"]
  - run: {program: run, as: run-more}
  - run: {program: health, prints: '"issues":[]'}
  - run: {program: probe, prints: ["RESULT: OK", PROBE unacked=8, PROBE acked=1, PROBE unacked_peak=8]}
expect:
  - check: {fact: unacked, column: [t1-1, t1-2, t1-3, t1-4, t1-5, t1-6, t1-7, t1-13]}
  - check: {fact: refused, rows: [[t1, tenant-overlimit, 5]]}
  - check: {journal: sink, count: {requests: 9, reads: 8}}
