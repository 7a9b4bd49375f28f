mutation: every-ack-is-repeated
system: relay
title: every ACK is counted as a repeat
edit:
  package: ./examples/systems/relay
  function: takeACKs
  code:
    old: len(ids)-len(heard)
    new: len(ids)
fails:
  - {scenario: R7, check: counted acks_repeated}
  - {scenario: LOST, check: counted acks_repeated}
also: [TWO]
