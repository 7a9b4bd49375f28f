scenario: P1-sms
title: a worker is killed in mid-call on sms; its successor queries instead of resending
system: dispatcher
services:
  sms.send:
    - {request: 1, answer: hang}
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'sms', '+1-555-0100')"}
  - run: {program: create, args: {user: u1, event: ord-1001}}
  - start: {program: work, as: w-p1-a, args: {lease: 3s, timeout: 30s, allow-overlap: true}}
  - breakpoint: {worker: w-p1-a, event: sms.send, phase: reply}
  - check: {title: accepted before the kill, journal: sms, count: {acceptances: 1, effects: 1}}
  - check: {title: the killed worker held a token, as: killed, fact: token, count: 1}
  - kill: {worker: w-p1-a}
  - check:
      title: task after the kill
      fact: task
      row: {state: SENDING, attempt_count: 1, lease_owner: w-p1-a}
  - run: {program: work, as: probe, prints: "W probe RESULT NOTHING"}
  - check: {title: calls within the lease, journal: sms, count: {reads: 0}}
  - advance: {by: 3001ms}
  - run:
      program: work
      as: w-p1-b
      prints:
        - "CLAIMED task=1 attempt=2 action=QUERY"
        - "CALLED outcome=QUERY_FOUND msg=sms-msg-0001"
        - "W w-p1-b RESULT SENT"
expect:
  - check: {worker: w-p1-a, ended: {signal: KILL}}
  - check: {fact: attempts, column: [LEASE_EXPIRED, QUERY_FOUND]}
  - check: {fact: actions, column: [SEND, QUERY]}
  - check:
      fact: task
      row: {state: SENT, attempt_count: 2, outcome_uncertain: false, needs_review: false,
            provider_msg_id: sms-msg-0001, scheduled: false}
  - check: {journal: sms, count: {requests: 1, reads: 1, effects: 1}}
  - check: {journal: sms, field: ref, column: [task-1, task-1]}
  - check: {title: the successor held another token, fact: token, changed_since: killed}
  - check: {fact: distinct_tokens, count: 2}
  - check: {fact: logical_notifications, count: 1}
  - check: {fact: external_duplicates, of: attempts, rows: []}
  - check: {fact: attempts_without_outcome, of: attempts, rows: []}
  - check: {fact: leases_left, of: task, rows: []}
