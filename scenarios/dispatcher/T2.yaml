scenario: T2
title: sms accepts and the reply is lost; the worker queries instead of resending
system: dispatcher
services:
  sms.send:
    - {request: 1, answer: hang}
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'sms', '+1-555-0100')"}
  - run: {program: create, args: {user: u1, event: ord-1001}}
  - run: {program: work, as: w1, args: {timeout: 400ms}, prints: "CALLED outcome=TIMEOUT msg=null"}
  - check:
      title: task after the timeout
      fact: task
      row: {state: UNKNOWN, outcome_uncertain: true, needs_review: false, scheduled: true,
            provider_msg_id: null}
  - check: {title: the first attempt held a token, as: first, fact: token, count: 1}
  - advance: {by: 5001ms}
  - run:
      program: work
      as: w2
      prints:
        - "CLAIMED task=1 attempt=2 action=QUERY"
        - "CALLED outcome=QUERY_FOUND msg=sms-msg-0001"
        - "W w2 RESULT SENT"
expect:
  - check: {fact: attempts, column: [TIMEOUT, QUERY_FOUND]}
  - check: {fact: actions, column: [SEND, QUERY]}
  - check:
      fact: task
      row: {state: SENT, attempt_count: 2, outcome_uncertain: false, needs_review: false,
            provider_msg_id: sms-msg-0001, scheduled: false}
  - check: {journal: sms, count: {requests: 1, reads: 1, effects: 1}}
  - check: {journal: sms, field: ref, column: [task-1, task-1]}
  - check: {title: the second attempt held another token, fact: token, changed_since: first}
  - check: {fact: distinct_tokens, count: 2}
  - check: {fact: logical_notifications, count: 1}
  - check: {fact: external_duplicates, of: attempts, rows: []}
  - check: {fact: attempts_without_outcome, of: attempts, rows: []}
  - check: {fact: leases_left, of: task, rows: []}
