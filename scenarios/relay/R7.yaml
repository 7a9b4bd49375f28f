scenario: R7
title: SIGKILL with items in flight; the unacked set is the same, nothing lost, nothing counted twice
system: relay
steps:
  - run: {program: push, args: {events: three}}
  - start: {program: run, as: first}
  - breakpoint: {worker: first, event: sink.send, nth: 2, phase: reply}
  - kill: {worker: first}
  - check: {title: unacked after the kill, as: killed, fact: unacked, column: [t1-2, t1-3]}
  - run: {program: push, as: push-again, args: {events: three}}
  - run: {program: report}
  - check: {title: unacked after the restart, fact: unacked, unchanged_since: killed}
  - run:
      program: probe
      as: probe-killed
      prints: ["RESULT: OK", PROBE acked=1, PROBE unacked=2, PROBE sink_acks=2, PROBE sink_acks_unheard=1]
  - advance: {by: 61s}
  - run: {program: run, as: second}
  - run: {program: health, prints: '"degraded":false,"issues":[],"self_consistent":true'}
  - run: {program: probe, prints: ["RESULT: OK", PROBE acked=3, PROBE unacked=0, PROBE sink_acks_unheard=0]}
expect:
  - check: {worker: first, ended: {signal: KILL}}
  - check: {fact: acked, set: [t1-1, t1-2, t1-3]}
  - check: {fact: unacked, of: items, rows: []}
  - check: {fact: counted, row: {pushed: 6, acked: 3, acks_repeated: 0}}
  - check: {journal: sink, count: {requests: 4, effects: 3}}
