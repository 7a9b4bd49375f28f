mutation: spelling-compared
system: outbox
title: a payload in another spelling is taken for another payload
edit:
  package: ./examples/outbox
  function: (*Inbox).lookUp
  code:
    old: payload = $2::jsonb
    new: payload::text = $2::text
fails:
  - {scenario: ID-same, check: dead_letters}
