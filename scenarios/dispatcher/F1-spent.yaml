scenario: F1-spent
title: push returns 503 until the budget of 2 is spent; it never accepted, so the task is FAILED
system: dispatcher
services:
  push.send:
    - {request: 1, accept: false, answer: {status: 503}}
    - {request: 2, accept: false, answer: {status: 503}}
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'push', 'device-1')"}
  - run: {program: create, args: {user: u1, event: ord-1001, attempts: 2}}
  - run: {program: work, as: w1, prints: "W w1 RESULT PENDING"}
  - advance: {by: 5001ms}
  - run:
      program: work
      as: w2
      prints: ["CLAIMED task=1 attempt=2 action=SEND", "W w2 RESULT FAILED"]
  - advance: {by: 1h}
  - run: {program: work, as: w3, prints: "W w3 RESULT NOTHING"}
expect:
  - check: {fact: attempts, column: [HTTP_5XX, HTTP_5XX]}
  - check:
      fact: task
      row: {state: FAILED, attempt_count: 2, outcome_uncertain: false, needs_review: false,
            scheduled: false}
  - check: {journal: push, count: {requests: 2, acceptances: 0, effects: 0}}
  - check: {journal: push, field: key, column: [ntf-task-1, ntf-task-1]}
  - check: {fact: still_scheduled, of: task, rows: []}
  - check: {fact: for_review, of: task, rows: []}
  - check: {fact: distinct_tokens, count: 2}
  - check: {fact: attempts_without_outcome, of: attempts, rows: []}
  - check: {fact: leases_left, of: task, rows: []}
