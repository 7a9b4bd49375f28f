scenario: capture
title: what Stripe has captured is booked once
system: medusa-stripe
tags: [slow]
faults: {only: [killed, concurrent-duplicate], since: booted, at: [stripe.capture, commit of order_transaction]}
horizon: 30m
steps:
  - start: {program: server}
  - mark: {as: booted}
  - submit: {job: capture}
expect:
  - check:
      title: the order has the captured amount
      never: select booked from orders where email = 'authorized-1@example.com' and booked <> 100
      of: select * from orders where email = 'authorized-1@example.com'
      known:
        - was: [{booked: 0}]
          at: [stripe.capture]
          reason: the retry counts the unfinished capture as done
        - was: [{booked: 200}]
          at: [commit of new order_transaction]
          reason: nothing locks the check for an existing transaction
