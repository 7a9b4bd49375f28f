mutation: spelling-compared
system: outbox
title: a payload with different formatting counts as a conflict
edit:
  package: ./examples/systems/outbox
  function: (*Inbox).lookUp
  code:
    old: payload = $2::jsonb
    new: payload::text = $2::text
fails:
  - {scenario: ID-same, check: dead_letters}
