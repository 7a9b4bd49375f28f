scenario: CHANGED-limit
title: the limit drops below the number of unacked items; nothing is admitted until ACKs make room
system: relay
services:
  sink.send:
    - {answer: {body: '{"acks":[]}'}}
  sink.query:
    - {request: 1}
    - {request: 2}
    - {request: 3}
    - {answer: {body: '{"acks":[]}'}}
steps:
  - run: {program: push, args: {events: six}}
  - run: {program: run}
  - run: {program: push, as: push-lowered, args: {conf: conf/limit-4, events: ninth}, exit: 2, prints: "REFUSED line=1 tenant-overlimit"}
  - run: {program: report, args: {conf: conf/limit-4}}
  - run:
      program: health
      args: {conf: conf/limit-4}
      exit: 2
      prints: '"issues":["tenant t1: unacked=6 above the limit of 4"]'
  - run:
      program: probe
      args: {conf: conf/limit-4}
      exit: 2
      prints:
        - BAD tenant t1 has 6 unacked items, the limit is 4
        - PROBE overlimit_pushes=0
        - PROBE admitted_under_another_contract=6
  - run: {program: collect, prints: "RESULT asked=6 acks=3"}
  - run: {program: push, as: push-again, args: {conf: conf/limit-4, events: ninth}, prints: ADMITTED item=t1-9}
  - run: {program: report, as: report-again, args: {conf: conf/limit-4}}
  - run: {program: health, as: health-again, args: {conf: conf/limit-4}, prints: '"issues":[]'}
  - run: {program: probe, as: probe-again, args: {conf: conf/limit-4}, prints: ["RESULT: OK", PROBE unacked=4]}
expect:
  - check: {fact: unacked, column: [t1-4, t1-5, t1-6, t1-9]}
  - check: {fact: acked, column: [t1-1, t1-2, t1-3]}
  - check: {fact: refused, rows: [[t1, tenant-overlimit, 1]]}
  - check: {journal: sink, count: {requests: 6, reads: 6}}
