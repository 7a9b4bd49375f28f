mutation: claim-waits-for-locks
system: dispatcher
title: the claim waits for the row that another claim holds, in place of passing it over
edit:
  package: ./dispatcher
  function: selectDue
  code:
    old: FOR UPDATE OF t SKIP LOCKED
    new: FOR UPDATE OF t
fails:
  - {scenario: C2, check: attempts beside a claim that is under way}
