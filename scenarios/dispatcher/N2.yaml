scenario: N2
title: a notification goes out once on push and once on sms, and both say SENT
system: dispatcher
steps:
  - sql:
      run: |
        insert into channel_pref (user_id, channel, address)
        values ('u1', 'push', 'device-1'), ('u1', 'sms', '+1-555-0100')
  - run: {program: create, args: {user: u1, event: ord-1001}, prints: "tasks=1,2"}
  - run:
      program: work
      as: w1
      prints:
        - "CLAIMED task=1 attempt=1 action=SEND"
        - "CALLED outcome=ACCEPTED msg=push-msg-0001"
        - "W w1 RESULT SENT"
  - run:
      program: work
      as: w2
      prints:
        - "CLAIMED task=2 attempt=1 action=SEND"
        - "CALLED outcome=ACCEPTED msg=sms-msg-0001"
        - "W w2 RESULT SENT"
  - run: {program: work, as: w3, prints: "W w3 RESULT NOTHING"}
expect:
  - check: {fact: attempts_of_each_task, rows: [[1, [ACCEPTED]], [2, [ACCEPTED]]]}
  - check:
      fact: tasks
      rows:
        - {channel: push, state: SENT, attempt_count: 1, outcome_uncertain: false,
           needs_review: false, scheduled: false, provider_msg_id: push-msg-0001, last_error: null}
        - {channel: sms, state: SENT, attempt_count: 1, outcome_uncertain: false,
           needs_review: false, scheduled: false, provider_msg_id: sms-msg-0001, last_error: null}
  - check: {journal: push, count: {requests: 1, effects: 1}}
  - check: {journal: sms, count: {requests: 1, reads: 0, effects: 1}}
  - check: {journal: push, field: key, column: [ntf-task-1]}
  - check: {journal: sms, field: key, column: [ntf-task-2]}
  - check: {journal: push, field: body, matches: '"to": ?"device-1"'}
  - check: {journal: sms, field: body, matches: '"to": ?"\+1-555-0100"'}
  - check: {fact: logical_notifications, count: 1}
  - check: {fact: distinct_tokens, count: 2}
  - check: {fact: token_not_of_last_call, of: tasks, rows: []}
  - check: {fact: attempts_without_outcome, of: attempts, rows: []}
  - check: {fact: leases_left, of: tasks, rows: []}
