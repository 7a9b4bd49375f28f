scenario: declined-renewal
title: the webhooks of one billing period come together, so that they can be reordered
system: shop
faults: {only: out-of-order, since: subscribed}
horizon: 10m
steps:
  - start: {program: web}
  - submit: {job: subscribe}
  - mark: {as: subscribed}
  - stripe: {do: fail-renewal}
expect:
  - check: {fact: accounts, count: 1}
