mutation: late-outcome-overwrites
system: dispatcher
title: a late outcome overwrites the attempt's outcome
edit:
  package: ./dispatcher
  function: writeLateOutcome
  code:
    old: SET late_outcome = $2, late_msg_id = $3
    new: SET outcome = $2, late_outcome = $2, late_msg_id = $3
fails:
  - {scenario: L1, check: late outcome outcome}
  - {scenario: P2, check: attempts}
