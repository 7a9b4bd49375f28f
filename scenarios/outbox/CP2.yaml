scenario: CP2
title: 4 publishers drain 20 messages together; each is delivered exactly once
system: outbox
limits:
  - "The split of the messages between the publishers varies. Fairness is not tested."
steps:
  - sql:
      database: sender
      run: |
        insert into contract (id, amount)
        select 'R' || n, 25 from generate_series(1, 20) as n
      changes: 20
  - sql:
      database: sender
      run: |
        insert into outbox (msg_id, contract_id, amount)
        select 'M' || n, 'R' || n, 25 from generate_series(1, 20) as n
      changes: 20
  - sql: {database: sender, session: doorkeeper, run: "begin; lock table outbox in exclusive mode"}
  - start: {program: publish-all, as: [p1, p2, p3, p4]}
  - await: {fact: waiting_at_sender, count: 4}
  - check: {title: publishers in progress, fact: waiting_at_sender, count: 4}
  - sql: {database: sender, session: doorkeeper, run: "commit"}
  - wait: {worker: [p1, p2, p3, p4]}
expect:
  - check: {fact: sent, count: 20}
  - check: {fact: unsent, of: outbox, rows: []}
  - check: {fact: deliveries, count: 20}
  - check: {fact: delivered_messages, count: 20}
  - check: {fact: delivered_twice, of: deliveries, rows: []}
  - check:
      title: reported sends
      worker: [p1, p2, p3, p4]
      line: "RESULT SENT"
      count: 20
