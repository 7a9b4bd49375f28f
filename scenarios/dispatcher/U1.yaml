scenario: U1
title: replies that the contract doesn't cover leave the outcome unknown; no task is FAILED
system: dispatcher
services:
  push.send:
    - {request: 1, key: ntf-task-1, accept: true, answer: {status: 500}}
    - {request: 1, key: ntf-task-2, accept: true, answer: {status: 429}}
    - {request: 1, key: ntf-task-3, accept: true, answer: {status: 302, headers: {Location: /send}}}
    - {request: 1, key: ntf-task-4, accept: true, answer: {body: "<html>thanks</html>"}}
    - {request: 1, key: ntf-task-5, accept: true, answer: reset}
    - {request: 1, key: ntf-task-6, accept: true, answer: {truncate: 3}}
steps:
  - sql:
      run: |
        insert into channel_pref (user_id, channel, address)
        select 'u' || n, 'push', 'device-' || n from generate_series(1, 6) as n
  - sql:
      run: |
        insert into notification (user_id, event_key, body, ttl_millis, max_attempts, expires_at)
        select 'u' || n, 'ord-1001', 'shipped', 3600000, 5, now() + interval '1 hour'
          from generate_series(1, 6) as n
      changes: 6
  - sql:
      run: |
        insert into delivery_task (notification_id, channel, max_attempts)
        select id, 'push', max_attempts from notification order by id
      changes: 6
  - run: {program: drain, as: w1}
  - check: {title: tasks after ambiguous replies, fact: states, rows: [[UNKNOWN, 6]]}
  - check:
      title: uncertainty after ambiguous replies
      fact: tasks
      field: outcome_uncertain
      column: [true, true, true, true, true, true]
  - check:
      title: calls so far (no redirect was followed)
      journal: push
      count: {requests: 6, effects: 6, reads: 0}
  - advance: {by: 5001ms}
  - run: {program: drain, as: w2}
expect:
  - check:
      fact: attempts_of_each_task
      rows:
        - [1, [UNPROMISED, ACCEPTED_REPLAY]]
        - [2, [UNPROMISED, ACCEPTED_REPLAY]]
        - [3, [UNPROMISED, ACCEPTED_REPLAY]]
        - [4, [UNPROMISED, ACCEPTED_REPLAY]]
        - [5, [IO_ERROR, ACCEPTED_REPLAY]]
        - [6, [UNPROMISED, ACCEPTED_REPLAY]]
  - check: {fact: states, rows: [[SENT, 6]]}
  - check: {journal: push, count: {requests: 12, effects: 6, reads: 0}}
  - check: {fact: distinct_tokens, count: 12}
  - check: {fact: external_duplicates, of: tasks, rows: []}
  - check: {fact: attempts_without_outcome, of: attempts, rows: []}
  - check: {fact: leases_left, of: tasks, rows: []}
