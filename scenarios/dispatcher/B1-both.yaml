scenario: B1-both
title: the channel is disabled and the notification has expired; the preference is checked first
system: dispatcher
steps:
  - sql: {run: "insert into channel_pref values ('u1', 'push', 'device-1')"}
  - run: {program: create, args: {user: u1, event: ord-1001, ttl: 2s}}
  - sql: {run: "update channel_pref set address = null", changes: 1}
  - advance: {by: 1h}
  - run: {program: work, as: w1, prints: "W w1 RESULT SUPPRESSED"}
expect:
  - check: {fact: task, row: {state: SUPPRESSED, attempt_count: 0, needs_review: false}}
  - check: {fact: attempts, column: [PREF_DISABLED]}
  - check: {journal: push, count: {requests: 0}}
