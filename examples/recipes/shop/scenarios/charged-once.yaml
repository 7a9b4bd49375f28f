scenario: charged-once
title: an order is charged once, and one receipt is sent
system: shop
steps:
  - sql:
      run: |
        insert into customers (email, stripe_customer_id) values ('ann@example.com', 'cus_1');
        insert into orders (customer_id, amount_cents) select id, 1999 from customers
  - start: {program: worker}
expect:
  - check: {fact: orders, rows: [[paid, 1]]}
  - check: {journal: stripe, count: {effects: 1}}
  - check: {journal: smtp.send, field: ref, column: [ann@example.com]}
