scenario: P2
title: a worker stopped after acceptance is overtaken; its late result is kept and changes nothing
system: dispatcher
services:
  push.send:
    - {request: 1, answer: hang}
    - {request: 2, answer: hang}
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'push', 'device-1')"}
  - run: {program: create, args: {user: u1, event: ord-1001}}
  - start: {program: work, as: w-p2-a, args: {lease: 1s, timeout: 1500ms, allow-overlap: true}}
  - breakpoint: {worker: w-p2-a, event: push.send, phase: reply}
  - stop: {worker: w-p2-a}
  - check: {title: accepted before the stop, journal: push, count: {acceptances: 1, effects: 1}}
  - check: {title: the stopped worker held a token, as: of-a, fact: token, count: 1}
  - check: {title: task at the stop, fact: task, row: {state: SENDING, lease_owner: w-p2-a}}
  - run: {program: work, as: probe, prints: "W probe RESULT NOTHING"}
  # A second worker is overtaken. Its late result arrives during its successor's call, when the state is SENDING and
  # only the token protects the task.
  - advance: {by: 1001ms}
  - start: {program: work, as: w-p2-c, args: {lease: 1s, timeout: 1500ms, allow-overlap: true}}
  - breakpoint: {worker: w-p2-c, event: push.send, phase: reply}
  - stop: {worker: w-p2-c}
  - check: {title: the token was changed, as: of-c, fact: token, changed_since: of-a}
  - advance: {by: 1001ms}
  - start: {program: work, as: w-p2-b, args: {timeout: 30s}}
  - breakpoint: {worker: w-p2-b, event: push.send, phase: reply}
  - check: {title: the token was changed again, as: of-b, fact: token, changed_since: of-c}
  - check:
      title: task during its holder's call
      as: in-call
      fact: task
      row: {state: SENDING, attempt_count: 3, lease_owner: w-p2-b}
  - continue: {worker: w-p2-c}
  - wait: {worker: w-p2-c}
  - check: {worker: w-p2-c, line: "W w-p2-c RESULT STALE"}
  - check: {title: task after the first late finish, fact: task, unchanged_since: in-call}
  - release: {worker: w-p2-b}
  - wait: {worker: w-p2-b}
  - check:
      title: task before w-p2-a resumes
      as: settled
      fact: task
      row: {state: SENT, attempt_count: 3, provider_msg_id: push-msg-0001}
  - continue: {worker: w-p2-a}
  - breakpoint: {worker: w-p2-a, event: finish, phase: request}
  - check: {title: late outcomes before the second late finish, fact: late, count: 1}
  - release: {worker: w-p2-a}
  - wait: {worker: w-p2-a}
expect:
  - check:
      fact: task
      row: {state: SENT, attempt_count: 3, outcome_uncertain: false, needs_review: false,
            provider_msg_id: push-msg-0001, last_error: null, scheduled: false}
  - check: {title: task after the second late finish, fact: task, unchanged_since: settled}
  - check: {title: the token after both late finishes, fact: token, unchanged_since: of-b}
  - check: {worker: w-p2-a, line: "W w-p2-a CALLED outcome=TIMEOUT msg=null"}
  - check: {worker: w-p2-a, line: "W w-p2-a RESULT STALE"}
  - check: {worker: w-p2-b, line: "W w-p2-b CALLED outcome=ACCEPTED_REPLAY msg=push-msg-0001"}
  - check: {worker: w-p2-b, line: "W w-p2-b RESULT SENT"}
  - check: {fact: attempts, column: [LEASE_EXPIRED, LEASE_EXPIRED, ACCEPTED_REPLAY]}
  - check: {fact: attempt_workers, column: [w-p2-a, w-p2-c, w-p2-b]}
  - check:
      fact: late
      rows:
        - {worker: w-p2-a, outcome: LEASE_EXPIRED, late_outcome: TIMEOUT, late_msg_id: null}
        - {worker: w-p2-c, outcome: LEASE_EXPIRED, late_outcome: TIMEOUT, late_msg_id: null}
  - check: {journal: push, count: {requests: 3, effects: 1}}
  - check: {journal: push, field: key, column: [ntf-task-1, ntf-task-1, ntf-task-1]}
  - check: {fact: distinct_tokens, count: 3}
  - check: {fact: logical_notifications, count: 1}
  - check: {fact: attempts_without_outcome, of: attempts, rows: []}
  - check: {fact: leases_left, of: task, rows: []}
