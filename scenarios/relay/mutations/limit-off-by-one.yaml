mutation: limit-off-by-one
system: relay
title: a tenant at its limit gets one more event admitted
edit:
  package: ./examples/systems/relay
  function: (*Intake).admit
  code:
    old: if unacked >= i.contract.UnackedLimit {
    new: if unacked > i.contract.UnackedLimit {
fails:
  - {scenario: LIMIT-one, check: at the limit}
  - {scenario: R3, check: queue records}
