scenario: SEARCH
title: whatever crashes or loses a reply, an sms goes out exactly once, although its provider ignores keys
system: dispatcher
faults: {only: [crash, lost-reply, second-worker], since: created}
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'sms', '+1-555-0100')"}
  - run: {program: create, args: {user: u1, event: ord-1001}}
  - mark: {as: created}
  - start: {program: work}
expect:
  - check: {fact: task, row: {state: SENT}}
  - check: {journal: sms, count: {effects: 1}}
