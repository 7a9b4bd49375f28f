mutation: send-error-ignored
system: outbox
title: a message that the queue did not take is marked sent
edit:
  package: ./examples/outbox
  function: (*Publisher).PublishOnce
  code:
    old: return p.putOff(ctx, held, err)
    new: |
      p.settings.say("FAILED msg=%s: %v", held.ID, err)
fails:
  - {scenario: AW-queue, check: rest while it is away}
  - {scenario: DL4, check: rest after 1 failure}
