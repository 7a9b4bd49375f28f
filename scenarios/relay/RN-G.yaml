scenario: RN-G
title: "negative control: unacked items are counted without a lock; both relays take the last slot, making nine"
system: relay
variant: count-without-lock
steps:
  - run: {program: push, args: {events: seven}}
  - start: {program: push, as: one, args: {events: eighth}}
  - breakpoint: {worker: one, event: write, phase: reply}
  - start: {program: push, as: other, args: {events: ninth}}
  - await: {fact: waiting_for_locks, count: 1}
  - release: {worker: one}
  - wait: {worker: one}
  - wait: {worker: other}
  - run: {program: report}
  - run: {program: health, exit: 2, prints: "tenant t1: unacked=9 above the limit of 8"}
  - run: {program: probe, exit: 2, prints: [BAD overlimit_pushes=1, "RESULT: BAD"]}
expect:
  - check:
      exposes: a tenant has nine unacked items; its limit is eight
      fact: unacked
      count: 9
  - check: {fact: refused, of: items, rows: []}
