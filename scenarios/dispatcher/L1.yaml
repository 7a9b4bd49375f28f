scenario: L1
title: sms accepts after the attempt was given up; the late acceptance counts, nothing is sent again
system: dispatcher
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'sms', '+1-555-0100')"}
  - run: {program: create, args: {user: u1, event: ord-1001}}
  # The request is in flight for longer than the lease, and its worker keeps waiting.
  - start: {program: work, as: w1, args: {lease: 3s, timeout: 30s, allow-overlap: true}}
  - breakpoint: {worker: w1, event: sms.send, phase: request}
  - check: {title: in flight, journal: sms, count: {requests: 0, acceptances: 0}}
  - check: {title: the first attempt held a token, as: first, fact: token, count: 1}
  - advance: {by: 3001ms}
  - run:
      program: work
      as: w2
      prints:
        - "CLAIMED task=1 attempt=2 action=QUERY"
        - "CALLED outcome=QUERY_NOT_FOUND msg=null"
        - "W w2 RESULT UNKNOWN"
  - check:
      title: task before the retry
      as: waiting
      fact: task
      row: {state: UNKNOWN, outcome_uncertain: true, needs_review: false, scheduled: true}
  - check: {title: the token was changed, as: second, fact: token, changed_since: first}
  - release: {worker: w1}
  - wait: {worker: w1}
  - check:
      title: late outcome
      fact: late
      row: {worker: w1, outcome: LEASE_EXPIRED, late_outcome: ACCEPTED, late_msg_id: sms-msg-0001}
  - check: {title: task after the late outcome, fact: task, unchanged_since: waiting}
  - check: {worker: w1, line: "W w1 RESULT STALE"}
  - advance: {by: 5001ms}
  - run:
      program: work
      as: w3
      prints: ["CLAIMED task=1 attempt=2 action=NONE", "W w3 RESULT SENT"]
  - run: {program: work, as: w4, prints: "W w4 RESULT NOTHING"}
expect:
  - check: {fact: attempts, column: [LEASE_EXPIRED, QUERY_NOT_FOUND, LATE_ACCEPTED]}
  - check: {fact: actions, column: [SEND, QUERY, NONE]}
  - check:
      fact: task
      row: {state: SENT, attempt_count: 2, outcome_uncertain: false, needs_review: false,
            provider_msg_id: sms-msg-0001, scheduled: false}
  - check: {journal: sms, count: {requests: 1, reads: 1, effects: 1}}
  - check: {fact: distinct_tokens, count: 3}
  - check: {fact: logical_notifications, count: 1}
  - check: {fact: external_duplicates, of: attempts, rows: []}
  - check: {fact: late_acceptances_for_review, of: attempts, rows: []}
  - check: {fact: attempts_without_outcome, of: attempts, rows: []}
  - check: {fact: leases_left, of: task, rows: []}
