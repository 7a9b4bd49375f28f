scenario: deletion
title: a deleted account is not billed again
system: subscription
faults: {since: subscribed}
steps:
  - start: {program: web}
  - submit: {job: subscribe}
  - mark: {as: subscribed}
  - send: {to: web, delete: /accounts/user1}
  - advance: {by: 768h, pause: true}
expect:
  - check: {fact: accounts, column: [user2]}
  - check: {journal: stripe.bill, count: {effects: 0}}
