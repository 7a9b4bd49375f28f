scenario: search
title: an order is either paid or expired, and stays so
system: timer
faults: race
horizon: 10m
steps:
  - start: {program: web}
  - sql: {run: "insert into orders (id) values (1)"}
  - advance: {by: 29m, pause: true}
  - concurrently:
      - advance: {by: 3m}
      - send: {to: web, post: /pay, json: {order: 1}, status: [200, 409]}
expect:
  - check:
      title: only an open order changes
      never: |
        select old ->> 'status' as was, new ->> 'status' as becomes from changes
        where name = 'orders' and was <> 'open'
      of: changes
