scenario: C1-drain
title: 4 workers drain 20 tasks together; each task is called exactly once
system: dispatcher
limits:
  - "The split of the 20 tasks between the workers varies. Fairness is not tested."
steps:
  - sql:
      run: |
        insert into channel_pref (user_id, channel, address)
        select 'u' || n, 'sms', '+1-555-01' || to_char(n, 'FM00') from generate_series(1, 20) as n
  - sql:
      run: |
        insert into notification (user_id, event_key, body, ttl_millis, max_attempts, expires_at)
        select 'u' || n, 'ord-1001', 'shipped', 3600000, 5, now() + interval '1 hour'
          from generate_series(1, 20) as n
      changes: 20
  - sql:
      run: |
        insert into delivery_task (notification_id, channel, max_attempts)
        select id, 'sms', max_attempts from notification order by id
      changes: 20
  - sql: {session: doorkeeper, run: "begin; lock table delivery_task in exclusive mode"}
  - start: {program: drain, as: [w1, w2, w3, w4]}
  - await: {fact: waiting_for_locks, count: 4}
  - check: {title: claims in progress, fact: waiting_for_locks, count: 4}
  - sql: {session: doorkeeper, run: "commit"}
  - wait: {worker: [w1, w2, w3, w4]}
expect:
  - note: {title: calls per worker, fact: split}
  - check: {fact: outcomes, rows: [[ACCEPTED, 20]]}
  - check: {fact: states, rows: [[SENT, 20]]}
  - check: {fact: not_called_once, of: tasks, rows: []}
  - check: {journal: sms, count: {requests: 20, reads: 0, effects: 20}}
  - check:
      journal: sms
      field: ref
      set: [task-1, task-2, task-3, task-4, task-5, task-6, task-7, task-8, task-9, task-10,
            task-11, task-12, task-13, task-14, task-15, task-16, task-17, task-18, task-19,
            task-20]
  - check: {fact: distinct_tokens, count: 20}
  - check:
      title: reported attempts
      worker: [w1, w2, w3, w4]
      line: "CALLED outcome=ACCEPTED"
      count: 20
  - check:
      title: workers that drained the queue
      worker: [w1, w2, w3, w4]
      line: "RESULT NOTHING"
      count: 4
  - check: {fact: external_duplicates, of: tasks, rows: []}
  - check: {fact: token_not_of_last_call, of: tasks, rows: []}
  - check: {fact: attempts_without_outcome, of: attempts, rows: []}
  - check: {fact: leases_left, of: tasks, rows: []}
