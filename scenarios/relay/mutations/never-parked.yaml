mutation: never-parked
system: relay
title: a permanently refused item is redelivered forever
edit:
  package: ./examples/systems/relay
  function: (*Courier).noteProblem
  code:
    old: |
      parked = parked OR refusals + $3 >= $4,
      due_at = CASE WHEN refusals + $3 < $4 THEN due_at END
    new: parked = parked AND $4 > 0
fails:
  - {scenario: PARK, check: after the second refusal}
