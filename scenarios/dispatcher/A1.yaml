scenario: A1
title: the user's address changes between attempts; the retry uses the same key and the old address
system: dispatcher
services:
  push.send:
    - {request: 1, accept: false, answer: {status: 503}}
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'push', 'device-1')"}
  - run: {program: create, args: {user: u1, event: ord-1001}}
  - run: {program: work, as: w1}
  - sql: {run: "update channel_pref set address = 'device-2'", changes: 1}
  - advance: {by: 5001ms}
  - run: {program: work, as: w2}
expect:
  - check: {fact: attempts, column: [HTTP_5XX, ACCEPTED]}
  - check: {journal: push, field: body, matches: '"to": ?"device-1"'}
