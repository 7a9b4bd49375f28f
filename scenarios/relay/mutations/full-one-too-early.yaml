mutation: full-one-too-early
system: relay
title: the queue refuses the event that would fill it to its last byte
edit:
  package: ./examples/systems/relay
  function: writeItem
  code:
    old: <= (SELECT capacity_bytes FROM queue)
    new: < (SELECT capacity_bytes FROM queue)
fails:
  - {scenario: R5, check: queue records}
  - {scenario: R5, check: queue written_bytes}
  - {scenario: R5, check: sink requests}
also: [RN-C]
