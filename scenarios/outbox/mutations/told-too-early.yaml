mutation: told-too-early
system: outbox
title: a step is printed as done before its COMMIT
edits:
  - package: ./examples/systems/outbox
    function: (*Publisher).PublishOnce
    code:
      old: deliveryID, err := p.send(ctx, held.Message)
      new: |
        p.settings.say("QUEUED msg=%s", held.ID)
        deliveryID, err := p.send(ctx, held.Message)
  - package: ./examples/systems/outbox
    function: (*Consumer).Handle
    code:
      old: result, err := c.receive(ctx, delivery.Message())
      new: |
        c.settings.say("RECEIVED msg=%s", delivery.Message().ID)
        result, err := c.receive(ctx, delivery.Message())
fails:
  - {scenario: O2-kill, check: publisher output before the kill}
  - {scenario: O4-kill, check: no booking reported}
