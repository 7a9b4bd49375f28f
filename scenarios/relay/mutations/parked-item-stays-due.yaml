mutation: parked-item-stays-due
system: relay
title: a parked item is delivered again
edit:
  package: ./examples/systems/relay
  function: (*Courier).noteProblem
  code:
    old: due_at = CASE WHEN refusals + $3 < $4 THEN due_at END
    new: due_at = due_at
fails:
  - {scenario: PARK, check: still unacked}
