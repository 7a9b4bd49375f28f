scenario: KILL
title: killed right after any COMMIT while delivering three events; the same item always stays unacked
system: relay
matrix:
  event: [commit]
  nth: [1, 2, 3, 4, 5]
  phase: [reply]
services:
  sink.send:
    - {ref: t1-2, answer: {body: '{"acks":[]}'}}
steps:
  - run: {program: push, args: {events: three}}
  - start: {program: run, as: first}
  - breakpoint: {worker: first, event: "${matrix.event}", nth: "${matrix.nth}", phase: "${matrix.phase}"}
  - kill: {worker: first}
  - check: {title: unacked after the kill, fact: unacked_set, matches: t1-2}
  - run: {program: report}
  - run: {program: probe, as: probe-killed, prints: "RESULT: OK"}
  - advance: {by: 61s}
  - run: {program: run, as: second}
  - run: {program: health, prints: '"degraded":false,"issues":[],"self_consistent":true'}
  - run: {program: probe, prints: ["RESULT: OK", PROBE acked=2, PROBE unacked=1, PROBE sink_acks_unheard=0]}
expect:
  - check: {fact: unacked, column: [t1-2]}
  - check: {fact: acked, set: [t1-1, t1-3]}
  - check: {fact: counted, row: {pushed: 3, acked: 2, acks_repeated: 0}}
  - check: {journal: sink, count: {effects: 3}}
  - check: {worker: first, ended: {signal: KILL}}
