scenario: R3-seed
title: only 11 of the 20 events in seed.jsonl enter the queue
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
  - run: {program: push, args: {events: seed}, exit: 2, prints: "RESULT pushed=20 refused=9"}
  - run: {program: run}
  - run:
      program: health
      exit: 2
      prints: '"issues":["version_mismatch_acked=3","field_missing_acked=2"]'
  - run:
      program: probe
      prints: ["RESULT: OK", PROBE records=11, PROBE unacked=8, PROBE overlimit_pushes=0]
expect:
  - check: {fact: queue, row: {records: 11}}
  - check:
      fact: refused
      set: [core-version-mismatch, required-field-missing, required-field-missing, tenant-overlimit]
      field: reason
  - check: {fact: unacked_by_tenant, rows: [[t1, 8], [t2, 0], [t3, 0], [t4, 0]]}
  - check: {journal: sink, count: {requests: 11}}
