scenario: C2
title: a claim skips the task that another claim holds, and does not wait for it
system: dispatcher
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'sms', '+1-555-0100')"}
  - run: {program: create, as: c1, args: {user: u1, event: ord-1001}}
  - run: {program: create, as: c2, args: {user: u1, event: ord-1002}}
  # The first claim has locked its row but not committed.
  - start: {program: work, as: w1}
  - breakpoint: {worker: w1, event: look, phase: reply}
  - start: {program: work, as: w2}
  - check:
      title: attempts during another claim
      fact: attempts_of_each_task
      rows: [[2, [ACCEPTED]]]
      within: 15s
  - release: {worker: w1}
  - wait: {worker: [w1, w2]}
expect:
  - check: {fact: attempts_of_each_task, rows: [[1, [ACCEPTED]], [2, [ACCEPTED]]]}
  - check: {fact: states, rows: [[SENT, 2]]}
  - check: {journal: sms, count: {requests: 2, reads: 0, effects: 2}}
  - check: {fact: attempts_without_outcome, of: attempts, rows: []}
  - check: {fact: leases_left, of: tasks, rows: []}
