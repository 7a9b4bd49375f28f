scenario: renewal
title: each paid invoice is credited once
system: subscription
faults: {since: subscribed}
steps:
  - start: {program: web}
  - submit: {job: subscribe}
  - mark: {as: subscribed}
  - stripe: {do: end-period}
expect:
  - check: {fact: plan, column: [pro]}
  - check: {fact: credits, column: [200]}
