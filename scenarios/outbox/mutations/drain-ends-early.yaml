mutation: drain-ends-early
system: outbox
title: "--drain stops after one message"
edit:
  package: ./examples/systems/outbox/cmd/outbox
  function: loop
  code:
    old: return settled, err
    new: return settled && !pace.Drain, err
fails:
  - {scenario: CP2, check: delivered_messages}
  - {scenario: CC2, check: acked}
also: [DL2, O6-consume]
