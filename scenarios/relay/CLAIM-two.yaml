scenario: CLAIM-two
title: a relay skips the item that another is claiming, and does not wait for it
system: relay
steps:
  - run: {program: push, args: {events: three}}
  - start: {program: deliver, as: one}
  - breakpoint: {worker: one, event: claim, phase: reply}
  - start: {program: deliver, as: other}
  - check: {title: acked during another claim, fact: acked, column: [t1-2], within: 15s}
  - release: {worker: one}
  - wait: {worker: [one, other]}
expect:
  - check: {fact: acked, column: [t1-2, t1-1]}
  - check: {fact: unacked, column: [t1-3]}
  - check: {journal: sink, field: ref, column: [t1-2, t1-1]}
