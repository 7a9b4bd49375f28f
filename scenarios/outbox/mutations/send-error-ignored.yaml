mutation: send-error-ignored
system: outbox
title: a message that the queue did not take is marked sent
edit:
  package: ./examples/systems/outbox
  function: (*Publisher).PublishOnce
  code:
    old: return p.putOff(ctx, held, err)
    new: |
      p.settings.say("FAILED msg=%s: %v", held.ID, err)
fails:
  - {scenario: AW-queue, check: backoff during the outage}
  - {scenario: DL4, check: backoff after 1 failure}
