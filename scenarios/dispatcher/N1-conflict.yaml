scenario: N1-conflict
title: a create with the same event key and a different body reports a conflict, and overwrites nothing
system: dispatcher
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'push', 'device-1')"}
  - run:
      program: create
      as: first
      args: {user: u1, event: ord-1001, body: shipped}
      prints: "CREATED notification=1 created=true tasks=1 conflict=false"
  - check: {as: created, fact: logical_notifications, count: 1}
  - run:
      program: create
      as: same
      args: {user: u1, event: ord-1001, body: shipped}
      prints: "notification=1 created=false tasks=1 conflict=false"
  # The user enables a second channel. The existing notification gets no task for it.
  - sql: {run: "insert into channel_pref values ('u1', 'sms', '+1-555-0100')"}
  - run:
      program: create
      as: other
      args: {user: u1, event: ord-1001, body: cancelled, attempts: 9}
      prints: "notification=1 created=false tasks=1 conflict=true"
  - run:
      program: create
      as: other-event
      args: {user: u1, event: ord-1002}
      prints: "created=true tasks=2,3 conflict=false"
expect:
  - check:
      fact: logical_notifications
      rows:
        - [u1, ord-1001, shipped, 5]
        - [u1, ord-1002, shipped, 5]
  - check: {title: task channels, fact: tasks, field: channel, column: [push, push, sms]}
