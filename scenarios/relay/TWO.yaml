scenario: TWO
title: two relays deliver from one database; each item is delivered once and acked once
system: relay
steps:
  - run: {program: push, args: {events: eight}}
  - run: {program: run, as: [one, other]}
  - run: {program: report}
  - run: {program: health, prints: '"degraded":false,"issues":[],"self_consistent":true'}
  - run: {program: probe, prints: ["RESULT: OK", PROBE acked=8, PROBE sink_acks=8]}
expect:
  - check: {fact: acked, set: [t1-1, t1-2, t1-3, t1-4, t1-5, t1-6, t1-7, t1-8]}
  - check: {fact: counted, row: {acked: 8, acks_repeated: 0}}
  - check: {journal: sink, count: {requests: 8, effects: 8}}
limits:
  - The split of the eight items between the two relays varies. Fairness is not tested.
