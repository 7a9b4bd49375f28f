scenario: charged-twice
title: killed before it hears that the card was charged, the worker charges again
system: charge
steps:
  - start: {program: worker}
  - sql: {run: insert into orders (amount_cents) values (4900)}
  - breakpoint: {worker: worker, event: stripe.pay, phase: reply}
  - kill: {worker: worker}
  - start: {program: worker}
expect:
  - check: {fact: orders, rows: [[paid]]}
  - check: {exposes: the customer has paid twice, journal: stripe, count: {effects: 2}}
