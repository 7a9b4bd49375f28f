scenario: CC2
title: 4 consumers drain 12 messages that were each delivered twice; each is booked exactly once
system: outbox
limits:
  - "The split of the deliveries between the consumers varies. Fairness is not tested."
steps:
  - sql:
      database: queue
      run: |
        insert into delivery (msg_id, payload)
        select 'M' || n, '{"contract": "R' || n || '", "amount": 25}'
          from generate_series(1, 2) as again, generate_series(1, 12) as n
         order by n, again
      changes: 24
  # The lock makes all four start before any can take a delivery.
  - sql: {database: queue, session: doorkeeper, run: "begin; lock table delivery in exclusive mode"}
  - start: {program: consume-all, as: [c1, c2, c3, c4]}
  - await: {fact: waiting_at_queue, count: 4}
  - check: {title: consumers in progress, fact: waiting_at_queue, count: 4}
  - sql: {database: queue, session: doorkeeper, run: "commit"}
  - wait: {worker: [c1, c2, c3, c4]}
expect:
  - check: {fact: inbox, count: 12}
  - check: {fact: ledger, rows: [[contracts, 300]]}
  - check: {fact: bookings_off, of: inbox, rows: []}
  - check: {fact: acked, count: 24}
  - check: {fact: unacked, of: deliveries, rows: []}
  - check: {fact: dead_letters, of: deliveries, rows: []}
  - check:
      title: reported bookings
      worker: [c1, c2, c3, c4]
      line: "RESULT BOOKED"
      count: 12
  - check:
      title: reported duplicates
      worker: [c1, c2, c3, c4]
      line: "RESULT DUPLICATE"
      count: 12
