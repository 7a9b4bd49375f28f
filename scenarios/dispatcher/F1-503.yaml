scenario: F1-503
title: push refuses with 503 before acceptance, then accepts; nothing was in doubt
system: dispatcher
services:
  push.send:
    - {request: 1, accept: false, answer: {status: 503}}
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'push', 'device-1')"}
  - run: {program: create, args: {user: u1, event: ord-1001}}
  - run:
      program: work
      as: w1
      prints: ["CALLED outcome=HTTP_5XX msg=null", "W w1 RESULT PENDING"]
  - check:
      title: task after the 503
      fact: task
      row: {state: PENDING, outcome_uncertain: false, needs_review: false, scheduled: true}
  - run: {program: work, as: early, prints: "W early RESULT NOTHING"}
  - check: {title: requests during the retry delay, journal: push, count: {requests: 1}}
  - advance: {by: 5001ms}
  - run:
      program: work
      as: w2
      prints: ["CLAIMED task=1 attempt=2 action=SEND", "CALLED outcome=ACCEPTED msg=push-msg-0001"]
expect:
  - check: {fact: attempts, column: [HTTP_5XX, ACCEPTED]}
  - check:
      fact: task
      row: {state: SENT, attempt_count: 2, outcome_uncertain: false, needs_review: false,
            provider_msg_id: push-msg-0001, last_error: null, scheduled: false}
  - check: {journal: push, count: {requests: 2, acceptances: 1, effects: 1}}
  - check: {journal: push, field: key, column: [ntf-task-1, ntf-task-1]}
  - check: {journal: push, field: status, column: [503, 200]}
  - check: {fact: distinct_tokens, count: 2}
  - check: {fact: attempts_without_outcome, of: attempts, rows: []}
  - check: {fact: leases_left, of: task, rows: []}
