mutation: claim-waits-for-locks
system: dispatcher
title: a claim waits for a locked row instead of skipping it
edit:
  package: ./dispatcher
  function: selectDue
  code:
    old: FOR UPDATE OF t SKIP LOCKED
    new: FOR UPDATE OF t
fails:
  - {scenario: C2, check: attempts during another claim}
