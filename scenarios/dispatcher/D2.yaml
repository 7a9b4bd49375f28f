scenario: D2
title: the reply to the claim's COMMIT is lost; no call is made until the lease expires, then sms is queried
system: dispatcher
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'sms', '+1-555-0100')"}
  - run: {program: create, args: {user: u1, event: ord-1001}}
  - start: {program: work, as: w1}
  - breakpoint: {worker: w1, event: commit, phase: reply}
  - sever: {worker: w1}
  - wait: {worker: w1, exit: 1}
  - check:
      title: task after the unconfirmed claim
      fact: task
      row: {state: SENDING, attempt_count: 1, lease_owner: w1}
  - run: {program: work, as: probe, prints: "W probe RESULT NOTHING"}
  - check: {title: calls within the lease, journal: sms, count: {reads: 0}}
  - advance: {by: 60001ms}
  - run:
      program: work
      as: w2
      prints: ["CLAIMED task=1 attempt=2 action=QUERY", "CALLED outcome=QUERY_NOT_FOUND msg=null"]
  - advance: {by: 5001ms}
  - run: {program: work, as: w3, prints: "CLAIMED task=1 attempt=3 action=SEND"}
expect:
  - check: {worker: w1, ended: {exit: 1}}
  - check: {fact: attempts, column: [LEASE_EXPIRED, QUERY_NOT_FOUND, ACCEPTED]}
  - check: {fact: actions, column: [SEND, QUERY, SEND]}
  - check:
      fact: task
      row: {state: SENT, attempt_count: 3, outcome_uncertain: false, needs_review: false,
            provider_msg_id: sms-msg-0001, scheduled: false}
  - check: {journal: sms, count: {requests: 1, reads: 1, effects: 1}}
  - check: {fact: distinct_tokens, count: 3}
  - check: {fact: attempts_without_outcome, of: attempts, rows: []}
  - check: {fact: leases_left, of: task, rows: []}
