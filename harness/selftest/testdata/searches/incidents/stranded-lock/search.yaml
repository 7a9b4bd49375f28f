scenario: search
title: every abandoned cart gets a reminder, at the latest on the next day
system: stranded-lock
faults: transient
steps:
  - sql: {run: "insert into carts values ('ann@example.com')"}
  - run: {program: remind}
  - advance: {by: 24h, pause: true}
  - sql: {run: "insert into carts values ('bob@example.com')"}
  - run: {program: remind}
  - advance: {by: 24h, pause: true}
  - run: {program: remind}
expect:
  - check: {title: every cart is reminded, never: "select email from carts where email not in (select ref from calls where effect)", of: carts}
