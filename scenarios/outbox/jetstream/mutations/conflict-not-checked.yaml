mutation: conflict-not-checked
system: outbox-jetstream
title: a message that comes again with another payload is taken for the same
edit:
  package: ./examples/outbox
  function: (*Inbox).lookUp
  code:
    old: 'case !same:'
    new: 'case !same && message.ID == processed:'
fails:
  - {scenario: JS8, check: broker after the conflict dead}
  - {scenario: JS8, check: conflicting ended}
