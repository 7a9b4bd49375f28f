mutation: conflict-not-checked
system: outbox
title: a known message id with a different payload counts as a duplicate
edit:
  package: ./examples/systems/outbox
  function: (*Inbox).lookUp
  code:
    old: 'case !same:'
    new: 'case !same && message.ID == processed:'
fails:
  - {scenario: O6, check: dead_letters}
  - {scenario: ID-changed, check: dead letter reasons}
