scenario: every-tick
title: every event in the outbox is published
system: breaker-burns-attempts
faults: transient
steps:
  - start: {program: relay}
  - sql: {run: "insert into outbox values (1), (2)"}
  - advance: {by: 5m}
expect:
  - check: {title: every event is published, never: "select * from outbox where 'e' || id not in (select ref from calls where effect)", of: outbox}
