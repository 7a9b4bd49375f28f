scenario: T3-concurrent
title: two people settle one parked task at the same moment; exactly one of them changes it
system: dispatcher
services:
  letter.send:
    - {request: 1, answer: hang}
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'letter', 'Elm Street 1')"}
  - run: {program: create, args: {user: u1, event: ord-1001}}
  - run: {program: work, as: w1, args: {timeout: 400ms}, prints: "W w1 RESULT UNKNOWN"}
  - check: {title: task before, fact: task, row: {state: UNKNOWN, needs_review: true}}
  # The lock makes both updates wait, so they overlap.
  - sql: {session: doorkeeper, run: "begin; select id from delivery_task for update"}
  - start: {program: resolve, as: [ann, bob], args: {task: 1, state: FAILED, note: it came back}}
  - await: {fact: waiting_for_locks, count: 2}
  - check: {title: manual resolutions in progress, fact: waiting_for_locks, count: 2}
  - sql: {session: doorkeeper, run: "commit"}
  - wait: {worker: [ann, bob]}
expect:
  - check: {fact: attempts, column: [TIMEOUT, MANUAL_FAILED]}
  - check: {fact: manual, count: 1}
  - check: {title: recorded note, fact: manual, field: note, column: [it came back]}
  - check:
      fact: task
      row: {state: FAILED, attempt_count: 1, outcome_uncertain: false, needs_review: false,
            scheduled: false}
  - check:
      title: operators who updated 1 row
      worker: [ann, bob]
      line: "RESOLVED rows=1"
      count: 1
  - check:
      title: operators who updated 0 rows
      worker: [ann, bob]
      line: "RESOLVED rows=0"
      count: 1
  - check: {fact: distinct_tokens, count: 2}
  - check: {fact: token_not_of_last_call, of: task, rows: []}
