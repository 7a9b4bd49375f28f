mutation: queue-made-as-asked
system: relay
title: the queue is created with the requested capacity instead of the effective one
edit:
  package: ./examples/systems/relay
  function: OpenIntake
  code:
    old: makeQueue(ctx, tx, contract.QueueSizeBytes)
    new: makeQueue(ctx, tx, contract.QueueMaxBytes)
fails:
  - {scenario: R1, check: queue capacity_bytes}
  - {scenario: R5, check: queue capacity_bytes}
also: [RN-B]
