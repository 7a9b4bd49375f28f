scenario: resubscription
title: a customer who cancels and subscribes again keeps the plan when the old subscription ends
system: subscription
faults: {since: resubscribed, at: webhooks} # renewal.yaml has the faults within the handler
steps:
  - start: {program: web}
  - submit: {job: subscribe}
  - stripe: {do: cancel}
  - advance: {by: 24h, pause: true}
  - submit: {job: subscribe, as: again}
  - mark: {as: resubscribed}
  - stripe: {do: end-period}
expect:
  - check: {fact: plan, column: [pro]}
  - check: # the next renewal would restore it, so the final state does not tell
      title: the plan is never revoked
      never: select old ->> 'plan' as plan from changes where name = 'accounts' and new ->> 'plan' = 'free'
      of: select * from changes where name = 'accounts' and new ->> 'plan' = 'pro'
