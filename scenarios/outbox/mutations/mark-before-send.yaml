mutation: mark-before-send
system: outbox
title: a message is marked sent before it is sent, so a crash between the two loses it forever
edits:
  - package: ./examples/systems/outbox
    function: (*Publisher).PublishOnce
    code:
      old: deliveryID, err := p.send(ctx, held.Message)
      new: |
        if err := p.mark(ctx, held); err != nil {
            return "", err
        }
        deliveryID, err := p.send(ctx, held.Message)
  - package: ./examples/systems/outbox
    function: (*Publisher).PublishOnce
    code:
      old: |
        p.settings.say("QUEUED msg=%s delivery=%s", held.ID, deliveryID)
        if err := p.mark(ctx, held); err != nil {
            return "", err
        }
      new: p.settings.say("QUEUED msg=%s delivery=%s", held.ID, deliveryID)
fails:
  - {scenario: SEARCH, check: ledger}
  - {scenario: SEARCH-all, check: ledger}
  - {scenario: O3, check: unsent after the kill}
  - {scenario: O2-kill, check: unsent}
  - {scenario: O2-kill, check: deliveries}
