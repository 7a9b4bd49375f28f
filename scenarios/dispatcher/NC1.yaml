scenario: NC1
title: "negative control: the claim reads without a lock; two workers take one task and both send"
system: dispatcher
variant: unlocked-claim
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'sms', '+1-555-0100')"}
  - run: {program: create, args: {user: u1, event: ord-1001}}
  # Both read before either writes.
  - start: {program: work, as: [w1, w2]}
  - schedule: {order: [{worker: [w1, w2], after: look}]}
  - check: {title: claims between read and write, fact: open_transactions, count: 2}
  - check:
      title: task after both reads
      fact: task
      row: {state: PENDING, attempt_count: 0, scheduled: true}
  - schedule: {order: [{worker: [w1, w2], after: exit}]}
expect:
  - check:
      exposes: one task is claimed and sent twice
      journal: sms
      count: {effects: 2}
  - check: {fact: logical_notifications, count: 1}
  - check: {fact: attempts, count: 2}
  - check: {fact: actions, column: [SEND, SEND]}
  - check: {fact: attempt_workers, column: [w1, w2]}
  - check: {fact: distinct_tokens, count: 2}
  - check:
      title: task after 2 updates of 1 row
      fact: task
      row: {state: SENT, attempt_count: 2, needs_review: false}
  - check: {journal: sms, field: ref, column: [task-1, task-1]}
  - check: {journal: sms, field: worker, column: [w1, w2]}
  - check: {journal: sms, field: id, column: [sms-msg-0001, sms-msg-0002]}
  - check: {title: the second claim made no query, journal: sms, count: {reads: 0}}
  - check: {title: recorded external duplicates, fact: external_duplicates, row: {acceptances: 2}}
