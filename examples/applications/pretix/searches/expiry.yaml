scenario: expiry
title: an order that is paid while the periodic task expires it stays paid
system: pretix-orders
tags: [slow]
faults: {only: race, at: pretixbase_order, not_at: web}
horizon: 10m
steps:
  - start: {program: web}
  - submit: {job: order}
  - advance: {by: 1h, pause: true}
  - concurrently:
      - run: {program: expire}
      - submit: {job: pay}
expect:
  - check:
      title: a paid order does not expire
      never: |
        select new ->> 'status' as status from changes
        where name = 'pretixbase_order' and old ->> 'status' = 'p' and status <> 'p'
      of: select * from changes where name = 'pretixbase_order' and new ->> 'status' = 'p'
