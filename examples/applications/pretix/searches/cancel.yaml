scenario: cancel
title: a payment that is confirmed while its order is cancelled stays confirmed
system: pretix-orders
tags: [slow]
faults: {only: race, at: commit of pretixbase_orderpayment}
horizon: 10m
steps:
  - start: {program: web}
  - submit: {job: order}
  - concurrently:
      - submit: {job: pay}
      - submit: {job: cancel}
expect:
  - check:
      title: a confirmed payment is not cancelled
      never: |
        select new ->> 'state' as state from changes
        where name = 'pretixbase_orderpayment' and old ->> 'state' = 'confirmed' and state <> 'confirmed'
      of: select * from changes where name = 'pretixbase_orderpayment' and new ->> 'state' = 'confirmed'
