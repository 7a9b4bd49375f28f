mutation: new-task-waits
system: dispatcher
title: a new task is due only in an hour
edit:
  package: ./dispatcher
  function: insertTasks
  code:
    old: |
      INSERT INTO delivery_task (notification_id, channel, max_attempts)
      SELECT $1, channel, $2
    new: |
      INSERT INTO delivery_task (notification_id, channel, max_attempts, next_attempt_at)
      SELECT $1, channel, $2, now() + interval '1 hour'
fails:
  - {scenario: N2, check: sms requests}
  - {scenario: F1-503, check: distinct_tokens}
also: [B1-off, B3, B3-400, F1-400, NC2, Q1-certain, T1, T2, T3, T3-concurrent, T4]
