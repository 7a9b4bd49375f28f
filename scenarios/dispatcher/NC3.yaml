scenario: NC3
title: "negative control: the finish matches only the task's id, so a late TIMEOUT overwrites SENT"
system: dispatcher
variant: finish-by-id
services:
  push.send:
    - {request: 1, answer: hang}
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'push', 'device-1')"}
  - run: {program: create, args: {user: u1, event: ord-1001}}
  - start: {program: work, as: w-nc3-a, args: {lease: 1s, timeout: 1500ms, allow-overlap: true}}
  - breakpoint: {worker: w-nc3-a, event: push.send, phase: reply}
  - stop: {worker: w-nc3-a}
  - check: {title: the stopped worker held a token, as: overtaken, fact: token, count: 1}
  - advance: {by: 1001ms}
  - run: {program: work, as: w-nc3-b, prints: "W w-nc3-b RESULT SENT"}
  - check: {title: the token was changed, as: successor, fact: token, changed_since: overtaken}
  - check:
      title: task before the stopped worker resumes
      as: settled
      fact: task
      row: {state: SENT, outcome_uncertain: false, provider_msg_id: push-msg-0001}
  - continue: {worker: w-nc3-a}
  - breakpoint: {worker: w-nc3-a, event: finish, phase: request}
  - check: {title: task when the late finish arrives, fact: task, unchanged_since: settled}
  - release: {worker: w-nc3-a}
  - wait: {worker: w-nc3-a}
expect:
  - check:
      exposes: a superseded worker overwrites SENT with UNKNOWN
      fact: task
      row: {state: UNKNOWN, outcome_uncertain: true}
  - check: {title: the successor's token was ignored, fact: token, unchanged_since: successor}
  - check: {worker: w-nc3-a, line: "W w-nc3-a RESULT UNKNOWN"}
  - check: {title: no late outcome is recorded, fact: late, of: attempts, rows: []}
  - check: {fact: attempts, column: [LEASE_EXPIRED, ACCEPTED_REPLAY]}
  - check: {title: the delivered task is due again, fact: due, count: 1}
  - check: {journal: push, count: {requests: 2, effects: 1}}
