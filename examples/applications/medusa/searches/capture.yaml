scenario: capture
title: what Stripe has captured is booked once
system: medusa-stripe
tags: [slow]
faults: {only: [crash, concurrent-duplicate], since: booted, at: [stripe.capture, commit of order_transaction]}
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
  - check: {journal: stripe.capture, count: {effects: {max: 1}}}
