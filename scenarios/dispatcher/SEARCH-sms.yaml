scenario: SEARCH-sms
title: whatever fails, an sms goes out, and only a pause that outlasts the lease can send it twice
system: dispatcher
tags: [slow]
faults: {since: created}
limits: ["A paused worker may send a second message, as in S1."]
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'sms', '+1-555-0100')"}
  - run: {program: create, args: {user: u1, event: ord-1001, ttl: 48h}}
  - mark: {as: created}
  - start: {program: work}
expect:
  - check: {journal: sms, count: {effects: {min: 1}}}
  - check:
      title: SENT, or parked for review
      never: select state from task where state <> 'SENT' and not needs_review
      of: task
  - check:
      title: sent only once, except after a pause
      never: |
        select count(*) from calls where call = 'sms.send' and effect
        having count(*) > 1 and 'pause' not in (select kind from fault)
      of: select * from calls where call = 'sms.send' and effect
