scenario: W1
title: a lease shorter than a call is rejected; no task is claimed
system: dispatcher
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'push', 'device-1')"}
  - run: {program: create, args: {user: u1, event: ord-1001}}
  - run: {program: work, args: {lease: 1s, timeout: 1500ms}, exit: 2, prints: unusable settings}
expect:
  - check: {fact: states, rows: [[PENDING, 1]]}
