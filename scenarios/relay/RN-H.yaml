scenario: RN-H
title: "negative control: the relay uses the requested buffer size; an item that would fit is not sent"
system: relay
variant: buffer-asked-for
steps:
  - run: {program: push, args: {events: sizes}}
  - run: {program: run, args: {send-buffer: 8192, park-after: 1}}
  - run: {program: health, exit: 2, prints: '"issues":["parked=2"]'}
  - run: {program: probe, prints: [PROBE acked=1, PROBE parked=2]}
expect:
  - check:
      exposes: a 12 kB item is parked, although it fits the 16384-byte buffer
      fact: waiting
      field: id
      column: [t1-2, t1-3]
  - check: {journal: sink, field: ref, column: [t1-1]}
