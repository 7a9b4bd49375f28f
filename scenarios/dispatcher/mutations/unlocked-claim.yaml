mutation: unlocked-claim
system: dispatcher
title: the claim reads a due task without locking it, so two workers can take the same one
edit:
  package: ./dispatcher
  function: selectDue
  code:
    old: LIMIT 1 FOR UPDATE OF t SKIP LOCKED
    new: LIMIT 1
fails:
  - {scenario: SEARCH, check: sms effects}
  - {scenario: C1, check: sms effects}
