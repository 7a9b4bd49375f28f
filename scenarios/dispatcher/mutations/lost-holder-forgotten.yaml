mutation: lost-holder-forgotten
system: dispatcher
title: a query's "not found" clears the doubt although a holder that was lost may still send
edit:
  package: ./dispatcher
  function: judgeNotFound
  code:
    old: s.SeesAtOnce && !s.LostHolder
    new: s.SeesAtOnce
fails:
  - {scenario: L1, check: task before the retry state}
  - {scenario: Q1, check: task after the query state}
