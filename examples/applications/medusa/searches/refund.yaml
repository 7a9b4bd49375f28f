scenario: refund
title: a refund that is retried with its idempotency key is completed
system: medusa-stripe
tags: [slow]
faults: {only: crash, since: booted, at: [commit of payment_collection, commit of order_credit_line]}
horizon: 30m
steps:
  - start: {program: server}
  - mark: {as: booted}
  - submit: {job: refund}
expect:
  - check:
      title: the refund is in all totals
      never: |
        select refunded, booked, credit_lines from orders
        where email = 'paid@example.com' and (refunded, booked, credit_lines) <> (11, 89, 1)
      of: select * from orders where email = 'paid@example.com'
  - check: {journal: stripe.refund, count: {effects: 1}}
