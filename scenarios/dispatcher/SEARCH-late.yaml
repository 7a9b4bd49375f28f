scenario: SEARCH-late
title: whatever fails while a call hangs, a task that is SENT stays SENT
system: dispatcher
tags: [slow]
faults: {since: created}
services:
  push.send:
    - {request: 1, answer: hang}
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'push', 'device-1')"}
  - run: {program: create, args: {user: u1, event: ord-1001, ttl: 48h}}
  - mark: {as: created}
  - start: {program: work}
expect:
  - check: {fact: due, of: task, rows: []}
  - check: {journal: push, count: {effects: 1}}
  - check:
      title: SENT is final
      never: |
        select new ->> 'state' as became from changes
        where name = 'delivery_task' and old ->> 'state' = 'SENT' and new ->> 'state' <> 'SENT'
      of: select * from changes where name = 'delivery_task' and new ->> 'state' = 'SENT'
