scenario: F1-400
title: push rejects with 400 before acceptance; the task is FAILED and never tried again
system: dispatcher
services:
  push.send:
    - {request: 1, accept: false, answer: {status: 400}}
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'push', 'device-1')"}
  - run: {program: create, args: {user: u1, event: ord-1001}}
  - run:
      program: work
      as: w1
      prints: ["CALLED outcome=REJECTED msg=null", "W w1 RESULT FAILED"]
  - advance: {by: 1h}
  - run: {program: work, as: w2, prints: "W w2 RESULT NOTHING"}
expect:
  - check: {fact: attempts, column: [REJECTED]}
  - check:
      fact: task
      row: {state: FAILED, attempt_count: 1, outcome_uncertain: false, needs_review: false,
            provider_msg_id: null, scheduled: false}
  - check: {journal: push, count: {requests: 1, acceptances: 0, effects: 0}}
  - check: {fact: still_scheduled, of: task, rows: []}
  - check: {fact: for_review, of: task, rows: []}
  - check: {fact: attempts_without_outcome, of: attempts, rows: []}
  - check: {fact: leases_left, of: task, rows: []}
