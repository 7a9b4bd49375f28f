scenario: P1
title: a worker is killed in mid-call; its successor replays the same key, and one message goes out
system: dispatcher
services:
  push.send:
    - {request: 1, answer: hang}
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'push', 'device-1')"}
  - run: {program: create, args: {user: u1, event: ord-1001}}
  - start: {program: work, as: w-p1-a, args: {lease: 3s, timeout: 30s, allow-overlap: true}}
  - breakpoint: {worker: w-p1-a, event: push.send, phase: reply}
  - check: {title: accepted before the kill, journal: push, count: {acceptances: 1, effects: 1}}
  - check: {title: the killed worker held a token, as: killed, fact: token, count: 1}
  - kill: {worker: w-p1-a}
  - check:
      title: task after the kill
      fact: task
      row: {state: SENDING, attempt_count: 1, lease_owner: w-p1-a, scheduled: false}
  - check: {title: attempts after the kill, fact: attempts, column: [null]}
  - run: {program: work, as: probe, prints: "W probe RESULT NOTHING"}
  - check:
      title: task within the lease
      fact: task
      row: {state: SENDING, attempt_count: 1, lease_owner: w-p1-a}
  - advance: {by: 3001ms}
  - run:
      program: work
      as: w-p1-b
      prints:
        - "CLAIMED task=1 attempt=2 action=SEND"
        - "CALLED outcome=ACCEPTED_REPLAY msg=push-msg-0001"
        - "W w-p1-b RESULT SENT"
expect:
  - check: {worker: w-p1-a, ended: {signal: KILL}}
  - check: {fact: attempts, column: [LEASE_EXPIRED, ACCEPTED_REPLAY]}
  - check: {fact: actions, column: [SEND, SEND]}
  - check: {fact: attempt_workers, column: [w-p1-a, w-p1-b]}
  - check:
      fact: task
      row: {state: SENT, attempt_count: 2, outcome_uncertain: false, needs_review: false,
            provider_msg_id: push-msg-0001, last_error: null, scheduled: false}
  - check: {journal: push, count: {requests: 2, effects: 1}}
  - check: {journal: push, field: key, column: [ntf-task-1, ntf-task-1]}
  - check: {journal: push, field: replayed, column: [false, true]}
  - check: {title: the successor held another token, fact: token, changed_since: killed}
  - check: {fact: distinct_tokens, count: 2}
  - check: {fact: logical_notifications, count: 1}
  - check: {fact: attempts_without_outcome, of: attempts, rows: []}
  - check: {fact: leases_left, of: task, rows: []}
  - check: {fact: late, of: attempts, rows: []}
