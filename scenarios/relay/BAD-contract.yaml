scenario: BAD-contract
title: a contract without a capacity or without required fields is rejected with status 3
system: relay
matrix:
  conf: [no-capacity, no-fields]
steps:
  - run: {program: push, args: {conf: "conf/${matrix.conf}", events: three}, exit: 3, prints: ["[FATAL]", notifyd.env]}
  - run: {program: health, args: {conf: "conf/${matrix.conf}"}, exit: 3, prints: ["[FATAL]", notifyd.env]}
expect:
  - check: {fact: touched, row: {queues: 0, tenants: 0, counts: 0}}
