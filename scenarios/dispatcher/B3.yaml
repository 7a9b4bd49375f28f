scenario: B3
title: an unknown outcome, then a 503 spends the budget; the task is parked, not FAILED
system: dispatcher
services:
  push.send:
    - {request: 1, answer: hang}
    - {request: 2, accept: false, answer: {status: 503}}
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'push', 'device-1')"}
  - run: {program: create, args: {user: u1, event: ord-1001, attempts: 2}}
  - run: {program: work, as: w1, args: {timeout: 400ms}, prints: "CALLED outcome=TIMEOUT msg=null"}
  - check:
      title: task after the timeout
      fact: task
      row: {state: UNKNOWN, outcome_uncertain: true, scheduled: true}
  - advance: {by: 5001ms}
  - run: {program: work, as: w2, prints: "CALLED outcome=HTTP_5XX msg=null"}
  - advance: {by: 1h}
  - run: {program: work, as: w3, prints: "W w3 RESULT NOTHING"}
expect:
  - check:
      fact: task
      row: {state: UNKNOWN, attempt_count: 2, outcome_uncertain: true, needs_review: true,
            scheduled: false}
  - check: {fact: attempts, column: [TIMEOUT, HTTP_5XX]}
  - check: {fact: actions, column: [SEND, SEND]}
  - check: {journal: push, count: {requests: 2, effects: 1}}
  - check: {journal: push, field: key, column: [ntf-task-1, ntf-task-1]}
  - check: {fact: for_review, count: 1}
  - check: {fact: still_scheduled, of: task, rows: []}
  - check: {fact: distinct_tokens, count: 2}
  - check: {fact: logical_notifications, count: 1}
  - check: {fact: attempts_without_outcome, of: attempts, rows: []}
  - check: {fact: leases_left, of: task, rows: []}
