scenario: charged-once
title: whatever fails, the order is paid, and the card is charged once
system: charge
faults: transient
steps:
  - start: {program: worker}
  - sql: {run: insert into orders (amount_cents) values (4900)}
expect:
  - check: {fact: orders, rows: [[paid]]}
  - check: {journal: stripe, count: {effects: 1}}
