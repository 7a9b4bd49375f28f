scenario: PARK
title: the sink permanently refuses an item; it is parked and reported, and delivered once resolved
system: relay
services:
  sink.send:
    - {request: 1, ref: t1-2, accept: false, answer: {status: 422}}
    - {request: 2, ref: t1-2, accept: false, answer: {status: 422}}
steps:
  - run: {program: push, args: {events: three}}
  - run: {program: run, args: {park-after: 2}}
  - check: {title: after the first refusal, fact: waiting, rows: [[t1-2, 1, 1, false, refused with status 422]]}
  - run: {program: resolve, as: resolve-early, args: {item: t1-2, note: it is not parked}, exit: 1}
  - await: {worker: resolve-early, line: the item is not parked}
  - advance: {by: 61s}
  - run: {program: run, as: second, args: {park-after: 2}, prints: RESULT PARKED item=t1-2}
  - check: {title: after the second refusal, fact: waiting, rows: [[t1-2, 2, 2, true, refused with status 422]]}
  - run: {program: health, exit: 2, prints: '"issues":["parked=1"]'}
  - run: {program: probe, prints: ["RESULT: OK", PROBE parked=1, PROBE unacked=1, PROBE acked=2]}
  - advance: {by: 24h}
  - run: {program: deliver, as: a-day-later, prints: RESULT NOTHING}
  - check: {title: still unacked, fact: unacked, column: [t1-2]}
  - run: {program: resolve, args: {item: t1-2, note: the sink takes it now}}
  - run: {program: run, as: resolved}
  - run: {program: health, as: health-resolved, prints: '"degraded":false,"issues":[]'}
  - run: {program: probe, as: probe-resolved, prints: ["RESULT: OK", PROBE parked=0, PROBE acked=3]}
expect:
  - check: {fact: acked, column: [t1-1, t1-3, t1-2]}
  - check: {fact: unacked, of: items, rows: []}
  - check: {journal: sink, count: {requests: 5, effects: 3}}
