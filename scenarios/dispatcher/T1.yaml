scenario: T1
title: push accepts and the reply is lost; the same key is replayed, and one message goes out
system: dispatcher
services:
  push.send:
    - {request: 1, answer: hang}
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'push', 'device-1')"}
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
      title: task after the timeout
      fact: task
      row: {state: UNKNOWN, outcome_uncertain: true, needs_review: false, scheduled: true,
            provider_msg_id: null}
  - check: {title: accepted despite the timeout, journal: push, count: {acceptances: 1}}
  - check: {title: the first attempt held a token, as: first, fact: token, count: 1}
  - check: {title: leases after the timeout, fact: leases_left, of: task, rows: []}
  - run: {program: work, as: early, prints: "W early RESULT NOTHING"}
  - check: {title: requests during the retry delay, journal: push, count: {requests: 1}}
  - advance: {by: 5001ms}
  - run:
      program: work
      as: w2
      prints:
        - "CLAIMED task=1 attempt=2 action=SEND"
        - "CALLED outcome=ACCEPTED_REPLAY msg=push-msg-0001"
        - "W w2 RESULT SENT"
expect:
  - check: {fact: attempts, column: [TIMEOUT, ACCEPTED_REPLAY]}
  - check: {fact: actions, column: [SEND, SEND]}
  - check:
      fact: task
      row: {state: SENT, attempt_count: 2, outcome_uncertain: false, needs_review: false,
            provider_msg_id: push-msg-0001, scheduled: false}
  - check: {journal: push, count: {requests: 2, effects: 1}}
  - check: {journal: push, field: key, column: [ntf-task-1, ntf-task-1]}
  - check: {journal: push, field: replayed, column: [false, true]}
  - check: {title: the second attempt held another token, fact: token, changed_since: first}
  - check: {fact: distinct_tokens, count: 2}
  - check: {fact: logical_notifications, count: 1}
  - check: {fact: external_duplicates, of: attempts, rows: []}
  - check: {fact: attempts_without_outcome, of: attempts, rows: []}
  - check: {fact: leases_left, of: task, rows: []}
