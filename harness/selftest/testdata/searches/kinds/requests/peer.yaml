scenario: peer
title: a top-up that comes through the shop is credited once
system: requests
faults: transient
horizon: 10m
steps:
  - start: {program: ledger}
  - start: {program: shop}
  - send: {to: shop, post: /topups/abc}
expect:
  - check: {fact: balance, column: [100]}
