mutation: parked-at-once
system: relay
title: one refusal parks an item, whatever the settings allow
edit:
  package: ./examples/systems/relay
  function: (*Courier).noteProblem
  code:
    old: parked = parked OR refusals + $3 >= $4,
    new: parked = $4 > 0 AND refusals + $3 > 0,
fails:
  - {scenario: PARK, check: after the first refusal}
