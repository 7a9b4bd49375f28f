mutation: consumer-takes-no-lock
system: outbox
title: a consumer reads the next delivery without locking it
edit:
  package: ./examples/systems/outbox
  function: (*Queue).Take
  code:
    old: LIMIT 1 FOR UPDATE SKIP LOCKED
    new: LIMIT 1
fails:
  - {scenario: CC2, check: reported duplicates}
