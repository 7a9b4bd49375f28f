mutation: capacity-asked-for
system: relay
title: the account goes by the capacity that was asked for, not by the one in effect
edit:
  package: ./examples/relay
  function: (*Intake).capacity
  code:
    old: return i.contract.QueueSizeBytes
    new: return i.contract.QueueMaxBytes
fails:
  - {scenario: R6, check: health ended}
  - {scenario: R6, check: probe ended}
