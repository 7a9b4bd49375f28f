scenario: declined-renewal
title: after a declined renewal the plan is overdue, in whatever order the events arrive
system: subscription
faults: {since: subscribed, at: webhooks} # renewal.yaml has the faults within the handler
steps:
  - start: {program: web}
  - submit: {job: subscribe}
  - mark: {as: subscribed}
  - stripe: {do: fail-renewal}
expect:
  - check: {fact: plan, column: [overdue]}
  - check: {fact: credits, column: [100]}
