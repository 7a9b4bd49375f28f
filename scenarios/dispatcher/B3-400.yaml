scenario: B3-400
title: an unknown outcome, then a 400; the rejection covers only this request, so the task is parked
system: dispatcher
services:
  push.send:
    - {request: 1, answer: hang}
    - {request: 2, accept: false, answer: {status: 400}}
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'push', 'device-1')"}
  - run: {program: create, args: {user: u1, event: ord-1001}}
  - run: {program: work, as: w1, args: {timeout: 400ms}, prints: "CALLED outcome=TIMEOUT msg=null"}
  - advance: {by: 5001ms}
  - run:
      program: work
      as: w2
      prints: ["CALLED outcome=REJECTED msg=null", "W w2 RESULT UNKNOWN"]
  - advance: {by: 1h}
  - run: {program: work, as: w3, prints: "W w3 RESULT NOTHING"}
expect:
  - check:
      fact: task
      row: {state: UNKNOWN, attempt_count: 2, outcome_uncertain: true, needs_review: true,
            scheduled: false}
  - check: {fact: attempts, column: [TIMEOUT, REJECTED]}
  - check: {journal: push, count: {requests: 2, effects: 1}}
  - check: {fact: for_review, count: 1}
  - check: {fact: attempts_without_outcome, of: attempts, rows: []}
  - check: {fact: leases_left, of: task, rows: []}
