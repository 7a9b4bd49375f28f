scenario: SEARCH-budget
title: whatever fails on the last attempt, a task whose message may have gone out is never FAILED
system: dispatcher
tags: [slow]
faults: {since: created}
services:
  push.send:
    - {request: 1, answer: hang}
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'push', 'device-1')"}
  - run: {program: create, args: {user: u1, event: ord-1001, attempts: 2, ttl: 48h}}
  - mark: {as: created}
  - start: {program: work}
expect:
  - check: {fact: due, of: task, rows: []}
  - check: {journal: push, count: {effects: {max: 1}}}
  - check:
      title: FAILED only if nothing was sent
      never: select state from task where state = 'FAILED' and exists (select * from calls where effect)
      of: select * from calls where effect
