# The ACK relay (../../examples/systems/relay), its probe and its sink. One database holds the queue and the counters.
system: relay
title: only an ACK proves that an item arrived
clock: {frozen: true}
safe_without_sandbox: true
evidence: ../../evidence/relay
pre_fix: {R3: sent-is-caught}
databases:
  main: {schema: ../../examples/systems/relay/schema.sql}

# By default, the sink acknowledges the item in the request. A scenario can set the body to withhold, repeat or reorder
# ACKs.
services:
  sink:
    calls:
      send: {post: /deliver, key: Item-Id, ref: item, answer: {body: '{"acks":["${ref}"]}'}}
      query: {get: /acks, ref: item, answer: {body: '{"acks":["${ref}"]}'}}
    log: /log

programs:
  # Offers the events of a file; status 2 when any was refused.
  push:
    build: {go: ./examples/systems/relay/cmd/relay}
    command: [relay, push, "--conf=${args.conf}", "--events=events/${args.events}.jsonl"]
    args: {conf: {type: string, default: ../../examples/systems/relay/conf}, events: string}
    env: {SINK_URL: "${sink.url}"}
  # Delivers until nothing is due, and writes its report.
  run:
    build: {go: ./examples/systems/relay/cmd/relay}
    command: [relay, run, --drain, "--conf=${args.conf}", "--report=${scratch}/report.json"]
    args:
      conf: {type: string, default: ../../examples/systems/relay/conf}
      timeout: {type: duration, default: 10s}
      park-after: {type: integer, default: 5}
      send-buffer: {type: integer, default: 0}
    env: {SINK_URL: "${sink.url}"}
  # One claim and delivery.
  deliver:
    build: {go: ./examples/systems/relay/cmd/relay}
    command: [relay, run, --once, --conf=../../examples/systems/relay/conf, "--report=${scratch}/report.json"]
    args:
      timeout: {type: duration, default: 10s}
      park-after: {type: integer, default: 5}
    env: {SINK_URL: "${sink.url}"}
  collect:
    build: {go: ./examples/systems/relay/cmd/relay}
    command: [relay, collect, --conf=../../examples/systems/relay/conf]
    env: {SINK_URL: "${sink.url}"}
  resolve:
    build: {go: ./examples/systems/relay/cmd/relay}
    command: [relay, resolve, --conf=../../examples/systems/relay/conf]
    args: {item: string, note: string}
  report:
    build: {go: ./examples/systems/relay/cmd/relay}
    command: [relay, report, "--conf=${args.conf}", "--report=${scratch}/report.json"]
    args: {conf: {type: string, default: ../../examples/systems/relay/conf}}
  health:
    build: {go: ./examples/systems/relay/cmd/relay}
    command: [relay, health, "--conf=${args.conf}", "--report=${scratch}/report.json"]
    args: {conf: {type: string, default: ../../examples/systems/relay/conf}}
    databases: []
  # Recomputes the figures and compares them with the relay's report.
  probe:
    build: {go: ./examples/systems/relay/cmd/probe}
    command: [probe, "--conf=${args.conf}", "--report=${scratch}/report.json"]
    args: {conf: {type: string, default: ../../examples/systems/relay/conf}}
    env: {SINK_URL: "${sink.url}"}

# The queries of an intake, a courier and a report.
events:
  gate: {contains: "SELECT FROM tenant WHERE name = $1 FOR UPDATE"}
  count: {contains: "SELECT count(*) FROM item WHERE tenant"}
  capacity: {contains: "SELECT capacity_bytes FROM queue FOR UPDATE"}
  look-up: {contains: "SELECT body FROM item WHERE id"}
  write: {contains: "INSERT INTO item"}
  claim: {contains: "SET deliveries = deliveries + 1"}
  lock-acked: {contains: "SELECT FROM tenant WHERE name IN"}
  read-acked: {contains: "acked_as IS NOT NULL, deliveries"}
  ack: {contains: "UPDATE item SET acked_as"}
  last-acked: {contains: "UPDATE tenant SET last_acked_seq"}
  tally: {contains: "INSERT INTO tally"}
  read-unacked: {contains: "i.acked_as IS NULL), (SELECT count(*)"}

facts:
  # The queue's records.
  items:
    sql: |
      select id, octet_length(body) as bytes, acked_as is not null as acked, deliveries, parked
        from item order by admitted_as
  queue:
    sql: |
      select (select count(*) from item) as records,
             (select coalesce(sum(octet_length(body)), 0) from item) as written_bytes,
             (select coalesce(sum(octet_length(body)), 0) from item where acked_as is null)
               as used_bytes,
             coalesce((select capacity_bytes from queue), 0) as capacity_bytes
  unacked: {sql: "select id from item where acked_as is null order by admitted_as"}
  # The same as one row, so that an empty set can be compared too.
  unacked_set: {sql: "select array_agg(id order by admitted_as) as ids from item where acked_as is null"}
  acked: {sql: "select id from item where acked_as is not null order by acked_as"}
  unacked_by_tenant:
    sql: |
      select t.name as tenant, count(i.id) as unacked
        from tenant t left join item i on i.tenant = t.name and i.acked_as is null
       group by t.name order by t.name
  waiting: {sql: "select id, deliveries, refusals, parked, last_error from item where acked_as is null order by admitted_as"}
  # The relay's own counters.
  refused:
    sql: |
      select tenant, substr(name, 9) as reason, amount from tally
       where name like 'refused:%' order by tenant, name
  counted:
    sql: |
      select sum(amount) filter (where name = 'pushed') as pushed,
             coalesce(sum(amount) filter (where name = 'acked'), 0) as acked,
             coalesce(sum(amount) filter (where name = 'acks_repeated'), 0) as acks_repeated,
             coalesce(sum(amount) filter (where name = 'queue_dropped_entries'), 0) as dropped
        from tally
  mismatches:
    sql: |
      select tenant, amount from tally where name = 'queue_capacity_mismatch' order by tenant
  # All zero if no intake has run.
  touched:
    sql: |
      select (select count(*) from queue) as queues, (select count(*) from tenant) as tenants,
             (select count(*) from tally) as counts
  parked: {sql: "select id from item where parked order by id"}

  # Programs that the database has made wait: how an overlap is made, never hoped for.
  waiting_for_locks:
    sql: |
      select pid from pg_stat_activity
       where datname = current_database() and wait_event_type = 'Lock'
