scenario: receipt
title: a top-up is credited even if the client never asks for its receipt
system: requests
faults: abandoned-flow
horizon: 10m
steps:
  - start: {program: ledger}
  - send: {to: ledger, post: /topups/abc}
  - send: {to: ledger, post: /receipts/abc}
expect:
  - check: {fact: balance, column: [100]}
