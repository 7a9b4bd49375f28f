scenario: RN-D
title: "negative control: the limit is not enforced; four extra events are forwarded"
system: relay
variant: gate-without-stop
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
    - {ref: t1-9, answer: {body: '{"acks":[]}'}}
    - {ref: t1-10, answer: {body: '{"acks":[]}'}}
    - {ref: t1-11, answer: {body: '{"acks":[]}'}}
    - {ref: t1-12, answer: {body: '{"acks":[]}'}}
steps:
  - run: {program: push, args: {events: over-limit}, prints: "RESULT pushed=15 refused=0"}
  - run: {program: run}
  - run:
      program: health
      exit: 2
      prints: '"issues":["overlimit_pushes=4","tenant t1: unacked=12 above the limit of 8"]'
  - run: {program: probe, exit: 2, prints: [PROBE unacked=12, BAD overlimit_pushes=4, "RESULT: BAD"]}
expect:
  - check:
      exposes: a tenant has twelve unacked items; its limit is eight
      fact: unacked_by_tenant
      rows: [[t1, 12], [t2, 0], [t3, 0], [t4, 0]]
  - check: {fact: refused, of: items, rows: []}
  - check: {fact: queue, row: {records: 15}}
  - check: {journal: sink, count: {requests: 15, effects: 15}}
