scenario: Q1
title: a query finds nothing, but a lost worker may still send; disabling the channel doesn't suppress the task
system: dispatcher
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'sms', '+1-555-0100')"}
  - run: {program: create, args: {user: u1, event: ord-1001}}
  - start: {program: work, as: w1, args: {lease: 3s, timeout: 30s, allow-overlap: true}}
  - breakpoint: {worker: w1, event: sms.send, phase: request}
  - kill: {worker: w1}
  - advance: {by: 3001ms}
  - run:
      program: work
      as: w2
      prints: ["CLAIMED task=1 attempt=2 action=QUERY", "CALLED outcome=QUERY_NOT_FOUND msg=null"]
  - check:
      title: attempts after the query
      fact: attempts
      column: [LEASE_EXPIRED, QUERY_NOT_FOUND]
  - check:
      title: task after the query
      fact: task
      row: {state: UNKNOWN, outcome_uncertain: true, needs_review: false, scheduled: true}
  - sql: {run: "update channel_pref set enabled = false", changes: 1}
  - advance: {by: 5001ms}
  - run:
      program: work
      as: w3
      prints: ["CLAIMED task=1 attempt=2 action=NONE", "W w3 RESULT UNKNOWN"]
  - advance: {by: 1h}
  - run: {program: work, as: w4, prints: "W w4 RESULT NOTHING"}
expect:
  - check:
      fact: task
      row: {state: UNKNOWN, attempt_count: 2, outcome_uncertain: true, needs_review: true,
            scheduled: false}
  - check:
      fact: attempts
      column: [LEASE_EXPIRED, QUERY_NOT_FOUND, PREF_DISABLED_UNCERTAIN]
  - check: {fact: actions, column: [SEND, QUERY, NONE]}
  - check: {worker: w1, ended: {signal: KILL}}
  - check: {fact: for_review, rows: [[1, UNKNOWN]]}
  - check: {journal: sms, count: {requests: 0, acceptances: 0, effects: 0}}
  - check: {fact: distinct_tokens, count: 3}
  - check: {fact: logical_notifications, count: 1}
  - check: {fact: still_scheduled, of: task, rows: []}
  - check: {fact: attempts_without_outcome, of: attempts, rows: []}
  - check: {fact: leases_left, of: task, rows: []}
