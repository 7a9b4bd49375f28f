scenario: R3
title: a tenant sends 12 and the sink withholds its ACKs; 8 are passed on, 4 refused, other tenants are unaffected
system: relay
services:
  sink.send:
    - {ref: t1-1, answer: {body: '{"acks":[]}'}}
    - {ref: t1-2, answer: {body: '{"acks":[]}'}}
    - {ref: t1-3, answer: {body: '{"acks":[]}'}}
    - {ref: t1-4, answer: {body: '{"acks":[]}'}}
    - {ref: t1-5, answer: {body: '{"acks":[]}'}}
    - {ref: t1-6, answer: {body: '{"acks":[]}'}}
    - {ref: t1-7, answer: {body: '{"acks":[]}'}}
    - {ref: t1-8, answer: {body: '{"acks":[]}'}}
steps:
  - run: {program: push, args: {events: over-limit}, exit: 2, prints: "RESULT pushed=15 refused=4"}
  - run: {program: run}
  - run: {program: health, prints: ['"issues":[]', '"overlimit_rejected":4', '"overlimit_pushes":0']}
  - run:
      program: probe
      prints:
        - "RESULT: OK"
        - PROBE records=11
        - PROBE unacked=8
        - PROBE unacked_peak=8
        - PROBE overlimit_pushes=0
        - PROBE sink_acks=3
expect:
  - check: {fact: unacked_by_tenant, rows: [[t1, 8], [t2, 0], [t3, 0], [t4, 0]]}
  - check: {fact: unacked, column: [t1-1, t1-2, t1-3, t1-4, t1-5, t1-6, t1-7, t1-8]}
  - check: {fact: acked, set: [t2-1, t3-1, t4-1]}
  - check: {fact: queue, row: {records: 11}}
  - check: {fact: refused, rows: [[t1, tenant-overlimit, 4]]}
  - check: {journal: sink, count: {requests: 11, effects: 11}}
