scenario: buy
title: there is one order if the buyer has paid, and none otherwise
system: checkout
faults: [transient, buyer-never-returns, declined-payment]
steps:
  - start: {program: web}
  - submit: {job: buy}
expect:
  - check:
      title: a payment has an order
      never: select amount from calls where call = 'stripe.buy' and effect and not exists (select * from orders)
      of: select * from calls where call = 'stripe.buy' and effect
  - check:
      title: an order has a payment
      never: select * from orders where not exists (select * from calls where call = 'stripe.buy' and effect)
      of: orders
  - check: {title: at most one order, fact: orders, count: {max: 1}, of: orders}
