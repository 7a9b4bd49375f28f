scenario: REPORTS
title: a slow relay doesn't overwrite another relay's newer report
system: relay
steps:
  - run: {program: push, args: {events: one}}
  - start: {program: deliver, as: [first, second]}
  # The second relay finds nothing due. It reads the figures before the first commits its ACK, and would write them
  # afterwards.
  - schedule: {order: [{worker: first, after: tally}, {worker: second, after: read-unacked}], finish: [first, second]}
  - run: {program: probe, prints: ["RESULT: OK", PROBE acked=1]}
expect:
  - check: {fact: counted, row: {acked: 1}}
