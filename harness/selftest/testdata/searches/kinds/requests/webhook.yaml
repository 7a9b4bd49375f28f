scenario: webhook
title: a top-up is credited once, although both the buyer and a webhook report it
system: requests
faults: webhook-during-request
horizon: 10m
steps:
  - start: {program: ledger}
  - send: {to: ledger, post: /topups/abc}
  - send: {to: ledger, post: /webhooks/abc, json: {event_id: evt_1}}
expect:
  - check: {fact: balance, column: [100]}
