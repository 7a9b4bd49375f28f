mutation: conflict-not-checked
system: outbox-jetstream
title: a known message id with a different payload counts as a duplicate
edit:
  package: ./examples/systems/outbox
  function: (*Inbox).lookUp
  code:
    old: 'case !same:'
    new: 'case !same && message.ID == processed:'
fails:
  - {scenario: JS8, check: broker after the conflict dead}
  - {scenario: JS8, check: conflicting ended}
