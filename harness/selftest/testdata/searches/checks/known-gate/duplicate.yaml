scenario: duplicate
title: a code is credited at most once
system: known-gate
faults: {only: [lock-expiry, concurrent-duplicate], at: [users]}
safety_only: true
steps:
  - start: {program: web}
  - send: {to: web, post: /redeem/1}
expect:
  - check: {title: at most once, never: "select * from total where sum > 1", of: total}
