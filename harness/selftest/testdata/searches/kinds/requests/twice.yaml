scenario: twice
title: a top-up that is sent twice is credited once
system: requests
faults: transient
horizon: 10m
steps:
  - start: {program: ledger}
  - send: {to: ledger, post: /topups/abc}
  - send: {to: ledger, post: /topups/abc}
expect:
  - check: {fact: balance, column: [100]}
