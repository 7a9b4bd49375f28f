# The outbox and inbox pipeline (../../examples/systems/outbox). Each role is a program. No transaction spans the three
# databases.
system: outbox
title: a message that must neither get lost nor be booked twice
clock: {frozen: true}
safe_without_sandbox: true
evidence: ../../evidence/outbox
pre_fix: {O3: mark-before-send, O4-kill: two-transactions}
databases:
  sender: {schema: ../../examples/systems/outbox/schema/sender.sql}
  queue: {schema: ../../examples/systems/outbox/schema/queue.sql}
  receiver: {schema: ../../examples/systems/outbox/schema/receiver.sql}

programs:
  # Writes a contract and its outbox message.
  accept:
    build: {go: ./examples/systems/outbox/cmd/outbox}
    command: [outbox, accept]
    args:
      contract: {type: string, default: R1}
      amount: {type: string, default: "25"}
      msg: {type: string, default: M1}
    env: {SENDER_URL: "${sender.url}"}
    databases: [sender]
  # Sends one unsent message.
  publish:
    build: {go: ./examples/systems/outbox/cmd/outbox}
    command: [outbox, publish, --once]
    env: {SENDER_URL: "${sender.url}", QUEUE_URL: "${queue.url}"}
    databases: [sender, queue]
  # The same until none is due.
  publish-all:
    build: {go: ./examples/systems/outbox/cmd/outbox}
    command: [outbox, publish, --drain]
    env: {SENDER_URL: "${sender.url}", QUEUE_URL: "${queue.url}"}
    databases: [sender, queue]
  # Handles one delivery.
  consume:
    build: {go: ./examples/systems/outbox/cmd/outbox}
    command: [outbox, consume, --once]
    args:
      max-failures: {type: integer, default: 5}
    env: {QUEUE_URL: "${queue.url}", RECEIVER_URL: "${receiver.url}"}
    databases: [queue, receiver]
  # The same until none is due.
  consume-all:
    build: {go: ./examples/systems/outbox/cmd/outbox}
    command: [outbox, consume, --drain]
    args:
      max-failures: {type: integer, default: 5}
    env: {QUEUE_URL: "${queue.url}", RECEIVER_URL: "${receiver.url}"}
    databases: [queue, receiver]
  # Delivers a payload under a message id by hand.
  conflict:
    build: {go: ./examples/systems/outbox/cmd/outbox}
    command: [outbox, conflict]
    args:
      msg: {type: string, default: M1}
      payload: {type: string, default: '{"contract": "R1", "amount": 99}'}
    env: {QUEUE_URL: "${queue.url}", RECEIVER_URL: "${receiver.url}"}
    databases: [queue, receiver]
  # Reads all three databases, in one new process.
  verify:
    build: {go: ./examples/systems/outbox/cmd/outbox}
    command: [outbox, verify]
    env:
      SENDER_URL: "${sender.url}"
      QUEUE_URL: "${queue.url}"
      RECEIVER_URL: "${receiver.url}"
  redrive:
    build: {go: ./examples/systems/outbox/cmd/outbox}
    command: [outbox, redrive]
    env: {QUEUE_URL: "${queue.url}"}
    databases: [queue]
  purge:
    build: {go: ./examples/systems/outbox/cmd/outbox}
    command: [outbox, purge]
    args: {retention: duration}
    env: {RECEIVER_URL: "${receiver.url}"}
    databases: [receiver]

# In pipeline order. Events that end in -M1 match message M1 by its bound parameters.
events:
  accept-M1: {database: sender, contains: "INSERT INTO outbox", params: {"1": M1}}
  queue-write: {database: queue, contains: "INSERT INTO delivery"}
  queue-M1: {database: queue, contains: "INSERT INTO delivery", params: {"1": M1}}
  mark-M1: {database: sender, contains: "UPDATE outbox SET sent_at", params: {"1": M1}}
  take: {database: queue, contains: "FROM delivery WHERE acked_at IS NULL"}
  remember: {database: receiver, contains: "INSERT INTO inbox"}
  remember-M1: {database: receiver, contains: "INSERT INTO inbox", params: {"1": M1}}
  book: {database: receiver, contains: "INSERT INTO ledger"}
  ack: {database: queue, contains: "UPDATE delivery SET acked_at"}

facts:
  # The sender.
  contracts:
    database: sender
    sql: "select id, trim_scale(amount) as amount from contract order by id"
  outbox:
    database: sender
    sql: |
      select msg_id, contract_id, trim_scale(amount) as amount, sent_at is not null as sent, failures
        from outbox order by position
  unsent: {database: sender, sql: "select msg_id from outbox where sent_at is null order by position"}
  sent: {database: sender, sql: "select msg_id from outbox where sent_at is not null order by position"}
  outbox_rests:
    database: sender
    sql: |
      select msg_id, extract(epoch from next_attempt_at - now())::integer as seconds, failures,
             last_error is not null as has_error
        from outbox where sent_at is null order by position
  # Scenarios that expect no new contract first add R0, because an empty table could also mean the wrong database.
  earlier_contracts: {database: sender, sql: "select id from contract where id = 'R0'"}
  later_contracts: {database: sender, sql: "select id from contract where id <> 'R0' order by id"}
  # A message is written with its contract, or not at all.
  contracts_without_message:
    database: sender
    sql: |
      select c.id from contract c left join outbox o on o.contract_id = c.id
       where o.msg_id is null order by c.id

  # The queue: one row for each physical delivery.
  deliveries:
    database: queue
    sql: |
      select delivery_id, msg_id, trim_scale(amount) as amount, acked_at is not null as acked,
             buried_at is not null as buried
        from delivery order by delivery_id
  unacked:
    database: queue
    sql: |
      select delivery_id, msg_id from delivery
       where acked_at is null and buried_at is null order by delivery_id
  acked:
    database: queue
    sql: "select delivery_id, msg_id from delivery where acked_at is not null order by delivery_id"
  delivered_twice:
    database: queue
    sql: |
      select msg_id, count(*) as deliveries from delivery
       group by msg_id having count(*) > 1 order by msg_id
  delivered_messages:
    database: queue
    sql: "select distinct msg_id from delivery order by msg_id"
  failures: {database: queue, sql: "select failures from delivery order by delivery_id"}
  rests:
    database: queue
    sql: |
      select delivery_id, failures, extract(epoch from next_attempt_at - now())::integer as seconds,
             last_error is not null as has_error
        from delivery where acked_at is null and buried_at is null order by delivery_id
  dead_letters:
    database: queue
    sql: |
      select letter_id, delivery_id, msg_id, reason, failures, redriven_as
        from dead_letter order by letter_id
  dead_letter_errors: {database: queue, sql: "select error from dead_letter order by letter_id"}
  # Nothing is lost: each delivery waits, was acknowledged, or is a dead letter.
  deliveries_unaccounted_for:
    database: queue
    sql: |
      select d.delivery_id from delivery d left join dead_letter l using (delivery_id)
       where (d.buried_at is null) <> (l.letter_id is null) order by d.delivery_id

  # The receiver.
  inbox: {database: receiver, sql: "select msg_id, payload::text from inbox order by msg_id"}
  ledger: {database: receiver, sql: "select account, trim_scale(amount) as amount from ledger order by account"}
  # An inbox row is written with its booking, or not at all.
  bookings_off:
    database: receiver
    sql: |
      select i.sum, l.sum
        from (select coalesce(sum((payload ->> 'amount')::numeric), 0) as sum from inbox) i,
             (select coalesce(sum(amount), 0) as sum from ledger) l
       where i.sum <> l.sum

  # Sessions that wait for a lock. Scenarios use this to guarantee an overlap.
  waiting_at_receiver:
    database: receiver
    sql: |
      select pid from pg_stat_activity
       where datname = current_database() and wait_event_type = 'Lock'
  waiting_at_queue:
    database: queue
    sql: |
      select pid from pg_stat_activity
       where datname = current_database() and wait_event_type = 'Lock'
  waiting_at_sender:
    database: sender
    sql: |
      select pid from pg_stat_activity
       where datname = current_database() and wait_event_type = 'Lock'
