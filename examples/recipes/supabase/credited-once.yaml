scenario: credited-once
title: two payments are each credited once, even if their webhooks arrive together
system: supabase
faults: transient
steps:
  - start: {program: web}
  - concurrently:
      - send: {to: web, post: /webhook, json: {id: evt_1, account: 1, credits: 50}}
      - send: {to: web, post: /webhook, json: {id: evt_2, account: 1, credits: 20}}
expect:
  - check: {fact: payments, column: [evt_1, evt_2]}
  - check: {fact: balance, column: [70]}
