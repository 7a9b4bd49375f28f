mutation: remembered-double
system: outbox
title: the inbox stores each message under two ids
edit:
  package: ./examples/systems/outbox
  function: (*Inbox).remember
  code:
    old: |
      VALUES ($1, $2::jsonb)
    new: |
      VALUES ($1, $2::jsonb), ($1 || '+', $2::jsonb)
fails:
  - {scenario: OK, check: inbox}
also: [FOLLOW, ONC3]
