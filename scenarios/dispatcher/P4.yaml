scenario: P4
title: a rollout ends a worker in mid-call; it finishes that task, and its successor does the others
system: dispatcher
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'push', 'device-1')"}
  - run: {program: create, args: {user: u1, event: ord-1001}}
  - run: {program: create, args: {user: u1, event: ord-1002}}
  - run: {program: create, args: {user: u1, event: ord-1003}}
  - start: {program: drain, as: old}
  - breakpoint: {worker: old, event: push.send, phase: reply}
  - terminate: {worker: old}
  # Both workers are busy: one is shutting down, and the other has just started.
  - breakpoint: {worker: old, event: finish, phase: request}
  - start: {program: drain, as: new}
  - breakpoint: {worker: new, event: push.send, phase: reply}
  - release: {worker: old}
  - wait: {worker: old}
  - check: {title: claimants when the old worker exited, fact: attempt_workers, column: [old, new]}
  - release: {worker: new}
  - wait: {worker: new}
expect:
  - check: {fact: states, rows: [[SENT, 3]]}
  - check: {fact: attempt_workers, column: [old, new, new]}
  - check: {journal: push, count: {requests: 3, effects: 3}}
  - check: {journal: push, field: key, column: [ntf-task-1, ntf-task-2, ntf-task-3]}
