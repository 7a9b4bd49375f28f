mutation: lock-ends-before-mark
system: outbox
title: a message is unlocked before it is sent and marked
edit:
  package: ./examples/systems/outbox
  function: (*Publisher).PublishOnce
  code:
    old: p.settings.say("LOCKED msg=%s", held.ID)
    new: |
      p.settings.say("LOCKED msg=%s", held.ID)
      if err := held.tx.Rollback(ctx); err != nil {
          return "", err
      }
      if held.tx, err = begin(ctx, p.sender.database); err != nil {
          return "", err
      }
fails:
  - {scenario: CP1, check: deliveries of M1}
