# The notification dispatcher (../../dispatcher).
system: dispatcher
title: notifications whose outcome may be unknown
clock: {frozen: true}
safe_without_sandbox: true
evidence: ../../evidence/dispatcher
pre_fix: {B3: pre-fix-503}
databases:
  main: {schema: ../../dispatcher/schema.sql}

services:
  # IDEMPOTENT: a repeated key returns the first message, and sends nothing new. No queries.
  push:
    calls:
      send:
        post: /send
        key: Idempotency-Key
        ref: ref
        answer: {body: '{"id":"${id}","replayed":${replayed}}'}
  # QUERYABLE: ignores the key, so each accepted request is sent. Accepted requests can be queried.
  sms:
    calls:
      send: {post: /send, key: {header: Idempotency-Key, replays: false}, ref: ref}
      query: {get: /messages, ref: ref, answer: {body: '{"ref":"${ref}","count":${count},"ids":${ids}}'}}
  # NEITHER: ignores the key. No queries.
  letter:
    calls:
      send: {post: /send, key: {header: Idempotency-Key, replays: false}, ref: ref}

programs:
  # Writes a notification and its tasks. The program is sequential, and starts faster with GOMAXPROCS=1.
  create:
    build: {go: ./dispatcher/cmd/dispatcher}
    env: {GOMAXPROCS: "1"}
    command: [dispatcher, create]
    args:
      user: string
      event: string
      body: {type: string, default: shipped}
      ttl: {type: duration, default: 1h}
      attempts: {type: integer, default: 5}
  # One claim, call and finish. The timeout is 10 s unless a scenario sets another.
  work:
    build: {go: ./dispatcher/cmd/dispatcher}
    command: [dispatcher, work, --once, "--name=${worker}"]
    args:
      lease: {type: duration, default: 1m}
      timeout: {type: duration, default: 10s}
      retry-delay: {type: duration, default: 5s}
      allow-overlap: {type: boolean, default: false}
    env:
      GOMAXPROCS: "1"
      PUSH_URL: "${push.url}"
      SMS_URL: "${sms.url}"
      CHANNELS: '[{"channel": "letter", "mode": "NEITHER", "url": "${letter.url}"}]'
  # The same until no task is due.
  drain:
    build: {go: ./dispatcher/cmd/dispatcher}
    command: [dispatcher, work, --drain, "--name=${worker}"]
    env: {GOMAXPROCS: "1", PUSH_URL: "${push.url}", SMS_URL: "${sms.url}"}
  resolve:
    build: {go: ./dispatcher/cmd/dispatcher}
    command: [dispatcher, resolve, "--name=${worker}"]
    env: {GOMAXPROCS: "1"}
    args: {task: integer, state: string, note: string}

events:
  claim: {contains: "FOR UPDATE OF t SKIP LOCKED"}
  finish: {contains: "last_error = $7"} # endClaim uses $5, so it doesn't match
  look: {contains: "FROM delivery_task t JOIN notification n"} # the claim's SELECT, with or without its lock

facts:
  split: {sql: "select worker, count(*) from delivery_attempt group by worker order by worker"}
  # Deduplication must leave one row per user and event.
  logical_notifications:
    sql: |
      select user_id, event_key, body, max_attempts
        from notification order by id
  # For scenarios with one task.
  task:
    sql: |
      select state, attempt_count, outcome_uncertain, needs_review, last_error, provider_msg_id,
             next_attempt_at is not null as scheduled, address, lease_owner
        from delivery_task order by id
  # For scenarios with several tasks.
  tasks:
    sql: |
      select t.channel, t.state, t.attempt_count, t.outcome_uncertain, t.needs_review,
             t.next_attempt_at is not null as scheduled, t.provider_msg_id, t.last_error
        from delivery_task t order by t.id
  states: {sql: "select state, count(*) as tasks from delivery_task group by state order by state"}
  not_called_once: {sql: "select id from delivery_task where attempt_count <> 1 order by id"}
  # The attempts' outcomes, in order.
  attempts: {sql: "select outcome from delivery_attempt order by id"}
  actions: {sql: "select action from delivery_attempt order by id"}
  attempt_workers: {sql: "select worker from delivery_attempt order by id"}
  attempts_of_each_task:
    sql: |
      select task_id, array_agg(outcome order by id) as outcomes
        from delivery_attempt group by task_id order by task_id
  outcomes:
    sql: |
      select outcome, count(*) as attempts
        from delivery_attempt group by outcome order by outcome
  # Observations that came after their attempt had been superseded.
  late:
    sql: |
      select worker, outcome, late_outcome, late_msg_id
        from delivery_attempt where late_outcome is not null order by id
  manual:
    sql: |
      select outcome, worker, note from delivery_attempt where outcome like 'MANUAL%' order by id
  # Each attempt has its own token. The task keeps the latest call's token.
  distinct_tokens:
    sql: |
      select distinct attempt_token
        from delivery_attempt order by attempt_token
  token:
    sql: |
      select attempt_token from delivery_task where attempt_token is not null order by id
  token_not_of_last_call:
    sql: |
      select t.id from delivery_task t
       where t.attempt_token is distinct from
             (select a.attempt_token from delivery_attempt a
               where a.task_id = t.id and a.action <> 'NONE' order by a.id desc limit 1)
       order by t.id
  # A settled or parked task must leave none of these.
  attempts_without_outcome:
    sql: |
      select id
        from delivery_attempt where outcome is null order by id
  leases_left:
    sql: |
      select id
        from delivery_task where lease_owner is not null or lease_until is not null order by id
  still_scheduled:
    sql: |
      select id
        from delivery_task where next_attempt_at is not null order by id
  due:
    sql: |
      select id from delivery_task
       where state in ('PENDING', 'SENDING') or (state = 'UNKNOWN' and not needs_review)
  for_review:
    sql: |
      select id, state
        from delivery_task where state = 'UNKNOWN' and needs_review order by id
  external_duplicates:
    sql: |
      select channel, state, acceptances
        from external_duplicate order by task_id
  late_acceptances_for_review:
    sql: |
      select channel, state, late_outcome
        from late_acceptance_review order by task_id
  preference: {sql: "select channel, enabled, version from channel_pref order by user_id, channel"}
  # Sessions that wait for a lock. Scenarios use this to guarantee an overlap.
  waiting_for_locks:
    sql: |
      select pid from pg_stat_activity
       where datname = current_database() and wait_event_type = 'Lock'
  open_transactions:
    sql: |
      select pid from pg_stat_activity
       where datname = current_database() and state = 'idle in transaction'
