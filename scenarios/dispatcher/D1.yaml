scenario: D1
title: the reply to the finish's COMMIT is lost; the worker finds its own outcome, and is not stale
system: dispatcher
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'push', 'device-1')"}
  - run: {program: create, args: {user: u1, event: ord-1001}}
  - start: {program: work, as: w1}
  - breakpoint: {worker: w1, event: commit, nth: 2, phase: reply}
  - check: {title: task before the reply, fact: task, row: {state: SENT}}
  - sever: {worker: w1}
  - wait: {worker: w1}
  - run: {program: work, as: w2, prints: "W w2 RESULT NOTHING"}
expect:
  - check: {title: w1 retried, worker: w1, event: finish, count: 2}
  - check: {worker: w1, line: "W w1 RESULT SENT"}
  - check:
      fact: task
      row: {state: SENT, attempt_count: 1, outcome_uncertain: false, needs_review: false,
            provider_msg_id: push-msg-0001, scheduled: false}
  - check: {fact: attempts, column: [ACCEPTED]}
  - check: {fact: late, of: attempts, rows: []}
  - check: {journal: push, count: {requests: 1, effects: 1}}
  - check: {fact: attempts_without_outcome, of: attempts, rows: []}
  - check: {fact: leases_left, of: task, rows: []}
