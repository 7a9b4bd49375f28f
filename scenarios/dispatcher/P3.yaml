scenario: P3
title: workers die in every call until the budget is spent; no call follows, and the task is parked
system: dispatcher
services:
  push.send:
    - {request: 1, answer: hang}
    - {request: 2, answer: hang}
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'push', 'device-1')"}
  - run: {program: create, args: {user: u1, event: ord-1001, attempts: 2}}
  - start: {program: work, as: w1, args: {lease: 3s, timeout: 30s, allow-overlap: true}}
  - breakpoint: {worker: w1, event: push.send, phase: reply}
  - kill: {worker: w1}
  - advance: {by: 3001ms}
  - start: {program: work, as: w2, args: {lease: 3s, timeout: 30s, allow-overlap: true}}
  - breakpoint: {worker: w2, event: push.send, phase: reply}
  - kill: {worker: w2}
  - advance: {by: 3001ms}
  - run:
      program: work
      as: w3
      prints: ["CLAIMED task=1 attempt=2 action=NONE", "W w3 RESULT UNKNOWN"]
  - advance: {by: 1h}
  - run: {program: work, as: w4, prints: "W w4 RESULT NOTHING"}
expect:
  - check: {worker: [w1, w2], ended: {signal: KILL}}
  - check: {fact: attempts, column: [LEASE_EXPIRED, LEASE_EXPIRED, BUDGET_SPENT_UNCERTAIN]}
  - check: {fact: actions, column: [SEND, SEND, NONE]}
  - check:
      fact: task
      row: {state: UNKNOWN, attempt_count: 2, outcome_uncertain: true, needs_review: true,
            scheduled: false}
  - check: {journal: push, count: {requests: 2, effects: 1}}
  - check: {journal: push, field: key, column: [ntf-task-1, ntf-task-1]}
  - check: {fact: for_review, rows: [[1, UNKNOWN]]}
  - check: {fact: distinct_tokens, count: 3}
  - check: {fact: attempts_without_outcome, of: attempts, rows: []}
  - check: {fact: leases_left, of: task, rows: []}
