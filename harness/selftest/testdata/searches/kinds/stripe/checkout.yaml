scenario: checkout
title: an order is paid if, and only if, the buyer has paid
system: shop
faults: [buyer-never-returns, declined-payment, late-payment, second-card]
horizon: 25h
steps:
  - start: {program: web}
  - submit: {job: buy}
expect:
  - check:
      title: the order agrees with Stripe
      never: |
        select status from orders
        where (status = 'paid') <> exists (select 1 from calls where call = 'stripe.buy' and effect)
      of: orders
