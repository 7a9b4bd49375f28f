scenario: refund
title: a refund that is retried with its idempotency key is completed
system: medusa-stripe
tags: [slow]
faults: {only: killed, since: booted, at: [commit of payment_collection, commit of order_credit_line]}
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
      known:
        - was: [{booked: 89, credit_lines: 1, refunded: 0}]
          at: [commit of payment_collection.raw_refunded_amount]
          reason: the retry does not update the payment collection
        - was: [{booked: 89, credit_lines: 0, refunded: 11}]
          at: [commit of order_change.status → confirmed]
          reason: the retry stops once the transaction exists
