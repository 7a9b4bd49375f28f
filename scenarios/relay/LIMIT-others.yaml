scenario: LIMIT-others
title: a tenant at its limit is refused before its version is checked; three other tenants are unaffected
system: relay
services:
  sink.send:
    - {request: 1, ref: t1-1, answer: {body: '{"acks":[]}'}}
    - {request: 1, ref: t1-2, answer: {body: '{"acks":[]}'}}
    - {request: 1, ref: t1-3, answer: {body: '{"acks":[]}'}}
    - {request: 1, ref: t1-4, answer: {body: '{"acks":[]}'}}
    - {request: 1, ref: t1-5, answer: {body: '{"acks":[]}'}}
    - {request: 1, ref: t1-6, answer: {body: '{"acks":[]}'}}
    - {request: 1, ref: t1-7, answer: {body: '{"acks":[]}'}}
    - {request: 1, ref: t1-8, answer: {body: '{"acks":[]}'}}
steps:
  - run: {program: push, args: {events: at-the-limit}, exit: 2, prints: "RESULT pushed=27 refused=4"}
  - run: {program: run}
  - run: {program: health, prints: ['"issues":[]', '"overlimit_rejected":4']}
  - run: {program: probe, prints: ["RESULT: OK", PROBE records=23, PROBE acked=15, PROBE unacked=8]}
expect:
  - check: {fact: unacked_by_tenant, rows: [[t1, 8], [t2, 0], [t3, 0], [t4, 0]]}
  - check:
      fact: acked
      set: [t2-1, t2-2, t2-3, t2-4, t2-5, t3-1, t3-2, t3-3, t3-4, t3-5, t4-1, t4-2, t4-3, t4-4, t4-5]
  - check: {fact: refused, rows: [[t1, tenant-overlimit, 4]]}
  - check: {journal: sink, count: {requests: 23, effects: 23}}
