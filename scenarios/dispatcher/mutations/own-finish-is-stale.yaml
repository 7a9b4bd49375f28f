mutation: own-finish-is-stale
system: dispatcher
title: a finish counts as stale if the reply to its COMMIT is lost
edit:
  package: ./dispatcher
  function: wasSuperseded
  code:
    old: return outcome == "" || outcome == LeaseExpired, nil
    new: return true, nil
fails:
  - {scenario: D1, check: w1 prints}
  - {scenario: D1, check: late}
