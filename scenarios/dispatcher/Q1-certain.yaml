scenario: Q1-certain
title: like Q1, but the first worker finished its attempt; not found is certain, so the task is SUPPRESSED
system: dispatcher
services:
  sms.send:
    - {request: 1, accept: false, answer: hang}
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'sms', '+1-555-0100')"}
  - run: {program: create, args: {user: u1, event: ord-1001}}
  - run: {program: work, as: w1, args: {timeout: 400ms}, prints: "CALLED outcome=TIMEOUT msg=null"}
  - advance: {by: 5001ms}
  - run: {program: work, as: w2, prints: "CALLED outcome=QUERY_NOT_FOUND msg=null"}
  - check:
      title: task after the query
      fact: task
      row: {state: PENDING, outcome_uncertain: false, needs_review: false, scheduled: true}
  - sql: {run: "update channel_pref set enabled = false", changes: 1}
  - advance: {by: 5001ms}
  - run: {program: work, as: w3, prints: "W w3 RESULT SUPPRESSED"}
expect:
  - check:
      fact: task
      row: {state: SUPPRESSED, attempt_count: 2, outcome_uncertain: false, needs_review: false,
            scheduled: false}
  - check: {fact: attempts, column: [TIMEOUT, QUERY_NOT_FOUND, PREF_DISABLED]}
  - check: {journal: sms, count: {requests: 1, reads: 1, effects: 0}}
  - check: {fact: for_review, of: task, rows: []}
