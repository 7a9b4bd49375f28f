mutation: delivered-is-acked
system: relay
title: each ACK counts as a delivery, even if the item was never sent
edit:
  package: ./examples/systems/relay
  function: ackOne
  code:
    old: |
      if item.deliveries > 0 {
          counted.add(pushesDelivered, 1)
      }
    new: counted.add(pushesDelivered, 1)
fails:
  - {scenario: EARLY, check: health prints}
