scenario: cancel
title: an order that is cancelled and completed at once is not both
system: medusa-stripe
tags: [slow]
faults: {only: race, at: commit of order}
horizon: 30m
steps:
  - start: {program: server}
  - concurrently:
      - submit: {job: cancel}
      - submit: {job: complete, exit: [0, 22]}
expect:
  - check:
      title: a cancelled order stays so
      never: |
        select new ->> 'status' as status from changes
        where name = 'order' and old ->> 'status' = 'canceled' and status <> 'canceled'
      of: select * from changes where name = 'order' and new ->> 'status' = 'canceled'
