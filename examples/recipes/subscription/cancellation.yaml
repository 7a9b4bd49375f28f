scenario: cancellation
title: a cancelled plan ends with its period
system: subscription
faults: {since: subscribed, at: webhooks} # renewal.yaml has the faults within the handler
steps:
  - start: {program: web}
  - submit: {job: subscribe}
  - mark: {as: subscribed}
  - stripe: {do: cancel}
  - stripe: {do: end-period}
expect:
  - check: {fact: plan, column: [free]}
