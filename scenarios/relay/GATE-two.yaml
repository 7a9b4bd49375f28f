scenario: GATE-two
title: two relays push for one tenant with room for one; the second waits, counts, and refuses
system: relay
steps:
  - run: {program: push, args: {events: seven}}
  - start: {program: push, as: one, args: {events: eighth}}
  - breakpoint: {worker: one, event: write, phase: reply}
  - start: {program: push, as: other, args: {events: ninth}}
  - await: {fact: waiting_for_locks, count: 1}
  - release: {worker: one}
  - wait: {worker: one}
  - wait: {worker: other, exit: 2}
  - run: {program: report}
  - run: {program: health, prints: '"issues":[]'}
  - run: {program: probe, prints: ["RESULT: OK", PROBE unacked=8, PROBE unacked_peak=8, PROBE overlimit_pushes=0]}
expect:
  - check: {fact: unacked, column: [t1-1, t1-2, t1-3, t1-4, t1-5, t1-6, t1-7, t1-8]}
  - check: {fact: refused, rows: [[t1, tenant-overlimit, 1]]}
  - check: {worker: other, line: "REFUSED line=1 tenant-overlimit"}
