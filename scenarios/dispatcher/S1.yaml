scenario: S1
title: "known limit: a worker paused between claim and request sends after its successor did"
system: dispatcher
limits:
  - "The token stops a superseded worker from changing the task, but can't recall its request: on a
    channel that ignores keys, a worker paused between its claim's COMMIT and its request for longer
    than its lease sends a second message."
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'sms', '+1-555-0100')"}
  - run: {program: create, args: {user: u1, event: ord-1001}}
  - start: {program: work, as: w1, args: {lease: 3s, timeout: 30s, allow-overlap: true}}
  - breakpoint: {worker: w1, event: commit, nth: 1, phase: reply}
  - stop: {worker: w1}
  - check: {title: task at the stop, fact: task, row: {state: SENDING, lease_owner: w1}}
  - check: {title: requests at the stop, journal: sms, count: {requests: 0}}
  - advance: {by: 3001ms}
  - run:
      program: work
      as: w2
      prints: ["CLAIMED task=1 attempt=2 action=QUERY", "CALLED outcome=QUERY_NOT_FOUND msg=null"]
  - check:
      title: task after the query (not found, and still in doubt)
      fact: task
      row: {state: UNKNOWN, outcome_uncertain: true, scheduled: true}
  - advance: {by: 5001ms}
  - run:
      program: work
      as: w3
      prints: ["CLAIMED task=1 attempt=3 action=SEND", "CALLED outcome=ACCEPTED msg=sms-msg-0001"]
  - check:
      title: task before the paused worker resumes
      as: settled
      fact: task
      row: {state: SENT, attempt_count: 3, provider_msg_id: sms-msg-0001}
  - check: {title: sends before the paused worker resumes, journal: sms, count: {effects: 1}}
  - continue: {worker: w1}
  - wait: {worker: w1}
expect:
  - check:
      title: known limit (one notification is sent twice)
      journal: sms
      field: id
      column: [null, sms-msg-0001, sms-msg-0002]
  - check: {journal: sms, count: {requests: 2, reads: 1, effects: 2}}
  - check: {fact: logical_notifications, count: 1}
  - check: {title: task after the paused worker's send, fact: task, unchanged_since: settled}
  - check: {fact: attempts, column: [LEASE_EXPIRED, QUERY_NOT_FOUND, ACCEPTED]}
  - check: {worker: w1, line: "W w1 RESULT STALE"}
  - check:
      title: late outcome
      fact: late
      row: {worker: w1, late_outcome: ACCEPTED, late_msg_id: sms-msg-0002}
  - check:
      title: the duplicate is recorded
      fact: external_duplicates
      row: {channel: sms, state: SENT, acceptances: 2}
