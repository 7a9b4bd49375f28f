mutation: conflict-not-checked
system: outbox
title: a message that comes again with another payload is taken for the same
edit:
  package: ./examples/outbox
  function: (*Inbox).lookUp
  code:
    old: 'case !same:'
    new: 'case !same && message.ID == processed:'
fails:
  - {scenario: O6, check: dead_letters}
  - {scenario: ID-changed, check: reasons of the dead letters}
