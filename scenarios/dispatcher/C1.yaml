scenario: C1
title: 8 workers race for one task; one wins, the others find nothing, and one message goes out
system: dispatcher
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'sms', '+1-555-0100')"}
  - run: {program: create, args: {user: u1, event: ord-1001}}
  # All 8 poll before any of them writes. w1 is first and locks the row; the others skip it.
  - start: {program: work, as: [w1, w2, w3, w4, w5, w6, w7, w8]}
  - schedule: {order: [{worker: [w1, w2, w3, w4, w5, w6, w7, w8], after: look}]}
  - check: {title: claims in progress, fact: open_transactions, count: 8}
  - schedule: {order: [{worker: [w1, w2, w3, w4, w5, w6, w7, w8], after: exit}]}
expect:
  - check: {journal: sms, count: {requests: 1, reads: 0, effects: 1}}
  - check: {fact: attempts, column: [ACCEPTED]}
  - check:
      fact: task
      row: {state: SENT, attempt_count: 1, outcome_uncertain: false, needs_review: false,
            provider_msg_id: sms-msg-0001, scheduled: false}
  - check:
      title: reported wins
      worker: [w1, w2, w3, w4, w5, w6, w7, w8]
      line: "CLAIMED task=1 attempt=1 action=SEND"
      count: 1
  - check:
      title: reported sends
      worker: [w1, w2, w3, w4, w5, w6, w7, w8]
      line: "RESULT SENT"
      count: 1
  - check:
      title: workers that found nothing
      worker: [w1, w2, w3, w4, w5, w6, w7, w8]
      line: "RESULT NOTHING"
      count: 7
  - check: {fact: distinct_tokens, count: 1}
  - check: {fact: late, of: attempts, rows: []}
  - check: {fact: attempts_without_outcome, of: attempts, rows: []}
  - check: {fact: leases_left, of: task, rows: []}
