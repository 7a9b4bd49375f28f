scenario: T3
title: the sms query fails too; the task is parked as uncertain, and an operator resolves it once
system: dispatcher
services:
  sms.send:
    - {request: 1, answer: hang}
  sms.query:
    - {request: 1, answer: {status: 503}}
    - {request: 2, answer: {status: 503}}
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'sms', '+1-555-0100')"}
  - run: {program: create, args: {user: u1, event: ord-1001, attempts: 3}}
  - run: {program: work, as: w1, args: {timeout: 400ms}, prints: "CALLED outcome=TIMEOUT msg=null"}
  - advance: {by: 5001ms}
  - run:
      program: work
      as: w2
      prints:
        - "CLAIMED task=1 attempt=2 action=QUERY"
        - "CALLED outcome=QUERY_FAILED msg=null"
        - "W w2 RESULT UNKNOWN"
  - check:
      title: task after the first query
      fact: task
      row: {state: UNKNOWN, outcome_uncertain: true, needs_review: false, scheduled: true}
  - advance: {by: 5001ms}
  - run: {program: work, as: w3, prints: "CALLED outcome=QUERY_FAILED msg=null"}
  - check:
      fact: task
      row: {state: UNKNOWN, attempt_count: 3, outcome_uncertain: true, needs_review: true,
            provider_msg_id: null, scheduled: false}
  - check: {fact: attempts, column: [TIMEOUT, QUERY_FAILED, QUERY_FAILED]}
  - check: {fact: for_review, rows: [[1, UNKNOWN]]}
  - check: {fact: still_scheduled, of: task, rows: []}
  - advance: {by: 1h}
  - run: {program: work, as: w4, prints: "W w4 RESULT NOTHING"}
  - check: {journal: sms, count: {requests: 1, reads: 2, effects: 1}}
  - run:
      program: resolve
      as: operator
      args: {task: 1, state: SENT, note: the channel's report lists it}
      prints: "RESOLVED rows=1"
  - check:
      title: task after the resolution
      as: resolved
      fact: task
      row: {state: SENT, attempt_count: 3, outcome_uncertain: false, needs_review: false,
            scheduled: false}
  - run:
      program: resolve
      as: again
      args: {task: 1, state: FAILED, note: the second try}
      prints: "RESOLVED rows=0"
  - run: {program: work, as: w5, prints: "W w5 RESULT NOTHING"}
expect:
  - check: {title: task after the second resolution, fact: task, unchanged_since: resolved}
  - check:
      title: attempts after the resolution
      fact: attempts
      column: [TIMEOUT, QUERY_FAILED, QUERY_FAILED, MANUAL_SENT]
  - check: {fact: actions, column: [SEND, QUERY, QUERY, NONE]}
  - check: {fact: manual, rows: [[MANUAL_SENT, operator, the channel's report lists it]]}
  - check: {title: tasks for review after the resolution, fact: for_review, of: task, rows: []}
  - check: {title: sends at the end, journal: sms, count: {effects: 1}}
  - check: {fact: distinct_tokens, count: 4}
  - check: {fact: logical_notifications, count: 1}
  - check: {fact: attempts_without_outcome, of: attempts, rows: []}
  - check: {fact: leases_left, of: task, rows: []}
