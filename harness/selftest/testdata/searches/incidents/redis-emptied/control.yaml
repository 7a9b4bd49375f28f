scenario: control
title: Redis loses its keys, and reminders are still mailed
system: redis-emptied
steps:
  - start: {program: worker}
  - advance: {by: 2m}
  - evict: {}
  - sql: {run: "insert into reminders values (1, 'ann@example.com')"}
  - advance: {by: 10m}
expect:
  - check: {fact: reminders, column: [sent]}
