scenario: KILL-push
title: killed at any query while pushing three events; after a second push, each is queued once
system: relay
tags: [slow]
matrix:
  event: [gate, count, capacity, look-up, write, tally, commit]
  nth: [1, 2, 3]
  phase: [request, reply]
steps:
  - start: {program: push, as: first, args: {events: three}}
  - breakpoint: {worker: first, event: "${matrix.event}", nth: "${matrix.nth}", phase: "${matrix.phase}"}
  - kill: {worker: first}
  - run: {program: push, as: second, args: {events: three}, prints: "RESULT pushed=3 refused=0"}
  - run: {program: report}
  - run: {program: health, prints: '"degraded":false,"issues":[],"self_consistent":true'}
  - run: {program: probe, prints: ["RESULT: OK", PROBE unacked=3, PROBE queue_written_bytes=255]}
expect:
  - check: {fact: unacked, column: [t1-1, t1-2, t1-3]}
  - check: {worker: first, ended: {signal: KILL}}
