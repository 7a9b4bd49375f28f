scenario: N1
title: 8 concurrent creates of one event make one notification, and one task per channel
system: dispatcher
steps:
  - sql:
      run: |
        insert into channel_pref (user_id, channel, address)
        values ('u1', 'push', 'device-1'), ('u1', 'sms', '+1-555-0100')
  # A SHARE lock allows reads but blocks inserts, so all 8 creates start before any of them writes.
  - sql: {session: doorkeeper, run: "begin; lock table notification in share mode"}
  - start:
      program: create
      as: [c1, c2, c3, c4, c5, c6, c7, c8]
      args: {user: u1, event: ord-1001}
  - await: {fact: waiting_for_locks, count: 8}
  - check: {title: creates in progress, fact: waiting_for_locks, count: 8}
  - sql: {session: doorkeeper, run: "commit"}
  - wait: {worker: [c1, c2, c3, c4, c5, c6, c7, c8]}
expect:
  - check: {fact: logical_notifications, count: 1}
  - check:
      title: the notification
      fact: logical_notifications
      row: {user_id: u1, event_key: ord-1001, body: shipped}
  - check:
      title: one task per channel
      fact: tasks
      rows:
        - {channel: push, state: PENDING, attempt_count: 0}
        - {channel: sms, state: PENDING, attempt_count: 0}
  - check:
      title: creates that report an insert
      worker: [c1, c2, c3, c4, c5, c6, c7, c8]
      line: "created=true"
      count: 1
  - check:
      title: creates that report a duplicate
      worker: [c1, c2, c3, c4, c5, c6, c7, c8]
      line: "created=false"
      count: 7
  - check:
      title: creates that name the same tasks
      worker: [c1, c2, c3, c4, c5, c6, c7, c8]
      line: "tasks=1,2"
      count: 8
  - check:
      title: creates that see no conflict
      worker: [c1, c2, c3, c4, c5, c6, c7, c8]
      line: "conflict=false"
      count: 8
