scenario: NC2
title: "negative control: the worker blindly resends an sms after a timeout, and the user gets it twice"
system: dispatcher
variant: blind-resend
services:
  sms.send:
    - {request: 1, answer: hang}
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'sms', '+1-555-0100')"}
  - run: {program: create, args: {user: u1, event: ord-1001}}
  - run: {program: work, as: w1, args: {timeout: 400ms}, prints: "CALLED outcome=TIMEOUT msg=null"}
  - check: {title: accepted before the resend, journal: sms, count: {acceptances: 1, effects: 1}}
  - advance: {by: 5001ms}
  - run: {program: work, as: w2, prints: "W w2 RESULT SENT"}
expect:
  - check:
      exposes: one notification is sent twice, and the task says SENT
      journal: sms
      count: {effects: 2}
  - check: {fact: attempts, column: [TIMEOUT, ACCEPTED]}
  - check: {fact: logical_notifications, count: 1}
  - check: {fact: task, row: {state: SENT, attempt_count: 2, needs_review: false}}
  - check: {title: no status query, journal: sms, count: {reads: 0}}
  - check:
      title: both sends had the same key
      journal: sms
      field: key
      column: [ntf-task-1, ntf-task-1]
  - check: {journal: sms, field: id, column: [sms-msg-0001, sms-msg-0002]}
