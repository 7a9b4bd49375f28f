scenario: BUFFER
title: a requested send buffer of 8192 bytes becomes 16384; 12 kB pass, 20 kB are parked
system: relay
steps:
  - run: {program: push, args: {events: sizes}}
  - run: {program: run, args: {send-buffer: 8192, park-after: 1}, prints: [RESULT ACKED item=t1-2, RESULT PARKED item=t1-3]}
  - run: {program: health, exit: 2, prints: '"issues":["parked=1"]'}
  - run: {program: probe, prints: ["RESULT: OK", PROBE acked=2, PROBE parked=1]}
expect:
  - check: {fact: acked, column: [t1-1, t1-2]}
  - check:
      fact: waiting
      rows: [[t1-3, 1, 1, true, "20118 bytes are more than the send buffer in effect, 16384"]]
  - check: {journal: sink, field: ref, column: [t1-1, t1-2]}
limits:
  - The effective size includes the kernel's overhead, so a body that fits may still have to wait.
