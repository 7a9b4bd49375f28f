scenario: subscription
title: the plan ends with the subscription
system: shop
faults: subscription-change
horizon: 10m
steps:
  - start: {program: web}
  - submit: {job: subscribe}
expect:
  - check:
      title: the plan agrees with Stripe
      never: |
        select plan from accounts
        where (plan = 'free') <> exists (select 1 from requests where event = 'customer.subscription.deleted')
      of: accounts
