# With { idempotencyKey: `order-${order.id}` } as the second argument of create, in src/worker.ts, Stripe detects the
# repeat: effects is 1, and this scenario fails until it expects that.
scenario: killed-untold
title: "negative control: the worker is killed before Stripe's reply arrives, and charges again"
system: shop
steps:
  - sql:
      run: |
        insert into customers (email, stripe_customer_id) values ('ann@example.com', 'cus_1');
        insert into orders (customer_id, amount_cents) select id, 1999 from customers
  - start: {program: worker, as: first}
  - breakpoint: {worker: first, event: stripe.pay, phase: reply}
  - kill: {worker: first}
  - start: {program: worker, as: second}
expect:
  - check: {fact: orders, rows: [[paid, 1]]}
  - check: {exposes: the customer has paid twice, journal: stripe, count: {effects: 2}}
