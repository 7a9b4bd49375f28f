# The outbox and inbox pipeline, with a NATS JetStream broker instead of the SQL queue. Without a virtual clock,
# `advance` can't move the broker's time. So windows are short, and scenarios wait for conditions that the broker reports.
# Only the broker runs at their end, so they need not wait for rest.
system: outbox-jetstream
title: the same pipeline, with a broker's own acknowledgements
clock: {frozen: true}
safe_without_sandbox: true
evidence: ../../../evidence/outbox-jetstream
pre_fix: {JS4: known-by-delivery}
databases:
  sender: {schema: ../../../examples/systems/outbox/schema/sender.sql}
  receiver: {schema: ../../../examples/systems/outbox/schema/receiver.sql}
  # The broker's status, recorded by a process outside the pipeline.
  observed: {schema: ../../../examples/systems/outbox/schema/observed.sql}

programs:
  broker:
    build: {go: ./examples/systems/outbox/cmd/broker}
    command: [broker, "--store=${scratch}/store", "--address-file=${scratch}/brokers/broker"]
    ready: {line: BROKER READY}
    databases: []
  # One node of a cluster of three. Name the worker n1, n2 or n3. Clients use the first node that responds.
  node:
    build: {go: ./examples/systems/outbox/cmd/broker}
    command:
      - broker
      - "--store=${scratch}/store-${worker}"
      - "--address-file=${scratch}/brokers/${worker}"
      - "--cluster=${scratch}"
      - "--nodes=n1,n2,n3"
      - "--node=${worker}"
    ready: {line: BROKER READY}
    databases: []
  set-up:
    build: {go: ./examples/systems/outbox/cmd/outbox}
    command: [outbox, set-up]
    args:
      window: {type: duration, default: 1m}
      ack-wait: {type: duration, default: 1m}
      replicas: {type: integer, default: 1}
    env: {NATS_URLS: "${scratch}/brokers"}
    databases: []
  accept:
    build: {go: ./examples/systems/outbox/cmd/outbox}
    command: [outbox, accept]
    args:
      contract: {type: string, default: R1}
      amount: {type: string, default: "25"}
      msg: {type: string, default: M1}
    env: {SENDER_URL: "${sender.url}"}
    databases: [sender]
  publish:
    build: {go: ./examples/systems/outbox/cmd/outbox}
    command: [outbox, publish, --drain, --transport=jetstream]
    args: {timeout: {type: duration, default: 30s}}
    env: {SENDER_URL: "${sender.url}", NATS_URLS: "${scratch}/brokers"}
    databases: [sender]
  # Keeps running, so it retries postponed messages.
  publisher:
    build: {go: ./examples/systems/outbox/cmd/outbox}
    command: [outbox, publish, --transport=jetstream, --poll=100ms]
    args: {timeout: {type: duration, default: 30s}}
    env: {SENDER_URL: "${sender.url}", NATS_URLS: "${scratch}/brokers"}
    databases: [sender]
  consume:
    build: {go: ./examples/systems/outbox/cmd/outbox}
    command: [outbox, consume, --drain, --transport=jetstream]
    env: {RECEIVER_URL: "${receiver.url}", NATS_URLS: "${scratch}/brokers"}
    databases: [receiver]
  # Makes a node the leader of streams and consumer.
  lead:
    build: {go: ./examples/systems/outbox/cmd/outbox}
    command: [outbox, lead]
    args: {node: string}
    env: {NATS_URLS: "${scratch}/brokers"}
    databases: []
  # Returns when the broker has forgotten the message ids that it has seen so far.
  outlast:
    build: {go: ./examples/systems/outbox/cmd/outbox}
    command: [outbox, outlast]
    env: {NATS_URLS: "${scratch}/brokers"}
    databases: []
  # Records the broker's status.
  status:
    build: {go: ./examples/systems/outbox/cmd/outbox}
    command: [outbox, status, --record]
    env: {STATUS_URL: "${observed.url}", NATS_URLS: "${scratch}/brokers"}
    databases: [observed]

events:
  mark-sent: {database: sender, contains: "UPDATE outbox SET sent_at"}

facts:
  unsent: {database: sender, sql: "select msg_id from outbox where sent_at is null order by position"}
  sent: {database: sender, sql: "select msg_id from outbox where sent_at is not null order by position"}
  failures: {database: sender, sql: "select msg_id, failures from outbox order by position"}
  inbox: {database: receiver, sql: "select msg_id, payload::text from inbox order by msg_id"}
  ledger:
    database: receiver
    sql: "select account, trim_scale(amount) as amount from ledger order by account"
  # The latest recorded status.
  broker:
    database: observed
    sql: |
      select messages, pending, ack_pending, dead from broker_status
       order by observation desc limit 1
  # The cluster's leaders in that status.
  leaders:
    database: observed
    sql: |
      select stream_leader as stream, consumer_leader as consumer from broker_status
       order by observation desc limit 1
  n1_leads:
    database: observed
    sql: |
      select stream_leader = 'n1' as stream, consumer_leader = 'n1' as consumer from broker_status
       order by observation desc limit 1
