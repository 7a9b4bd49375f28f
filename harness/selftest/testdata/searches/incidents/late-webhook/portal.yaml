scenario: portal
title: a customer who cancels in Stripe's portal and in the application ends on the free plan
system: late-webhook
faults: {only: race, since: subscribed}
steps:
  - start: {program: web}
  - send: {to: web, post: /orgs/1/subscribe}
  - await: {fact: plan, column: [team]}
  - mark: {as: subscribed}
  - concurrently:
      - stripe: {do: cancel}
      - send: {to: web, post: /orgs/1/cancel}
expect:
  - check: {fact: plan, column: [free]}
