mutation: capacity-asked-for
system: relay
title: the relay uses the requested capacity instead of the effective one
edit:
  package: ./examples/systems/relay
  function: (*Intake).capacity
  code:
    old: return i.contract.QueueSizeBytes
    new: return i.contract.QueueMaxBytes
fails:
  - {scenario: R6, check: health ended}
  - {scenario: R6, check: probe ended}
