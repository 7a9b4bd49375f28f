scenario: B2
title: an unknown outcome, then the notification expires; the task is parked, not FAILED
system: dispatcher
services:
  sms.send:
    - {request: 1, answer: hang}
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'sms', '+1-555-0100')"}
  - run: {program: create, args: {user: u1, event: ord-1001, ttl: 2s}}
  - run:
      program: work
      as: w1
      args: {timeout: 400ms, retry-delay: 2500ms}
      prints: "CALLED outcome=TIMEOUT msg=null"
  - check:
      title: task after the timeout
      fact: task
      row: {state: UNKNOWN, outcome_uncertain: true, needs_review: false, scheduled: true}
  - check:
      title: calls before the expiry
      as: before
      journal: sms
      count: {requests: 1}
  - advance: {by: 2501ms}
  - run:
      program: work
      as: w2
      prints: ["CLAIMED task=1 attempt=1 action=NONE", "W w2 RESULT UNKNOWN"]
  - advance: {by: 1h}
  - run: {program: work, as: w3, prints: "W w3 RESULT NOTHING"}
expect:
  - check: {fact: attempts, column: [TIMEOUT, TTL_EXPIRED_UNCERTAIN]}
  - check: {fact: actions, column: [SEND, NONE]}
  - check:
      fact: task
      row: {state: UNKNOWN, attempt_count: 1, outcome_uncertain: true, needs_review: true,
            scheduled: false}
  - check: {title: calls after the expiry, journal: sms, unchanged_since: before}
  - check: {journal: sms, count: {requests: 1, reads: 0, effects: 1}}
  - check: {fact: for_review, rows: [[1, UNKNOWN]]}
  - check: {fact: still_scheduled, of: task, rows: []}
  - check: {fact: distinct_tokens, count: 2}
  - check: {fact: logical_notifications, count: 1}
  - check: {fact: attempts_without_outcome, of: attempts, rows: []}
  - check: {fact: leases_left, of: task, rows: []}
