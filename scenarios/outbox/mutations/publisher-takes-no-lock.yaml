mutation: publisher-takes-no-lock
system: outbox
title: a publisher reads the next message without locking it, so two send the same one
edit:
  package: ./examples/systems/outbox
  function: (*Sender).lockUnsent
  code:
    old: LIMIT 1 FOR UPDATE SKIP LOCKED
    new: LIMIT 1
fails:
  - {scenario: CP1, check: deliveries of M1}
