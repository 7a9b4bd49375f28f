scenario: L2
title: a slow worker finishes after its task was parked
system: dispatcher
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'sms', '+1-555-0100')"}
  - run: {program: create, args: {user: u1, event: ord-1001, ttl: 2s}}
  - start: {program: work, as: w1, args: {lease: 3s, timeout: 30s, allow-overlap: true}}
  - breakpoint: {worker: w1, event: sms.send, phase: reply}
  # The lease and the notification expire. The next claim makes no call, so the task keeps the token of the call in
  # flight.
  - advance: {by: 3001ms}
  - run:
      program: work
      as: w2
      prints: ["CLAIMED task=1 attempt=1 action=NONE", "W w2 RESULT UNKNOWN"]
  - check: {title: the token of the last call, fact: token, count: 1}
  - check:
      title: task parked for review
      as: parked
      fact: task
      row: {state: UNKNOWN, outcome_uncertain: true, needs_review: true, scheduled: false}
  - release: {worker: w1}
  - wait: {worker: w1}
  - check: {title: task after the late finish, fact: task, unchanged_since: parked}
  - check: {fact: for_review, rows: [[1, UNKNOWN]]}
  # An operator overlooks the late acceptance and marks the task as failed.
  - run: {program: resolve, args: {task: 1, state: FAILED, note: asked nobody}}
expect:
  - check: {fact: late_acceptances_for_review, rows: [[sms, FAILED, ACCEPTED]]}
  - check: {worker: w1, line: "W w1 RESULT STALE"}
  - check: {fact: attempts, column: [LEASE_EXPIRED, TTL_EXPIRED_UNCERTAIN, MANUAL_FAILED]}
  - check:
      title: late outcome
      fact: late
      row: {worker: w1, outcome: LEASE_EXPIRED, late_outcome: ACCEPTED, late_msg_id: sms-msg-0001}
  - check: {journal: sms, count: {requests: 1, effects: 1}}
