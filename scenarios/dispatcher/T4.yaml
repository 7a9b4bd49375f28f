scenario: T4
title: a channel that supports neither keys nor queries times out; it is never called again
system: dispatcher
services:
  letter.send:
    - {request: 1, answer: hang}
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'letter', 'Elm Street 1')"}
  - run: {program: create, args: {user: u1, event: ord-1001}}
  - run:
      program: work
      as: w1
      args: {timeout: 400ms}
      prints:
        - "CLAIMED task=1 attempt=1 action=SEND"
        - "CALLED outcome=TIMEOUT msg=null"
        - "W w1 RESULT UNKNOWN"
  - check:
      title: task right after the timeout
      as: parked
      fact: task
      row: {state: UNKNOWN, attempt_count: 1, outcome_uncertain: true, needs_review: true,
            scheduled: false}
  - advance: {by: 24h}
  - run: {program: work, as: w2, prints: "W w2 RESULT NOTHING"}
expect:
  - check: {fact: attempts, column: [TIMEOUT]}
  - check: {title: task a day later, fact: task, unchanged_since: parked}
  - check: {fact: for_review, rows: [[1, UNKNOWN]]}
  - check: {fact: still_scheduled, of: task, rows: []}
  - check: {journal: letter, count: {requests: 1, effects: 1}}
  - check: {fact: logical_notifications, count: 1}
  - check: {fact: attempts_without_outcome, of: attempts, rows: []}
  - check: {fact: leases_left, of: task, rows: []}
