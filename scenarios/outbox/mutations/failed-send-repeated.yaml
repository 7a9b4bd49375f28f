mutation: failed-send-repeated
system: outbox
title: a failed send is retried at once, and the result is ignored
edit:
  package: ./examples/systems/outbox
  function: (*Publisher).send
  code:
    old: if err != nil {
    new: |
      if err != nil {
          _, _ = p.transport.Send(ctx, message)
fails:
  - {scenario: DL4, check: queue after 2 failures}
  - {scenario: DL4, check: deliveries of M1}
