mutation: kept-in-memory
system: outbox-jetstream
title: the broker keeps messages in memory, so they are lost when it is killed
edit:
  package: ./examples/systems/outbox/jetstream
  function: (*Connection).Setup
  code:
    old: broker.FileStorage
    new: broker.MemoryStorage
fails:
  - {scenario: JS6, check: again prints}
