mutation: acceptance-parked
system: dispatcher
title: an accepted task is parked, as if there had been no reply
edit:
  package: ./dispatcher
  function: judge
  code:
    old: 'return verdict{State: Sent}'
    new: return stillUnknown(true)
fails:
  - {scenario: T1, check: task state}
  - {scenario: T1, check: task needs_review}
  - {scenario: P1, check: task outcome_uncertain}
also: [C1, D1, D1-before, NC1, NC2, NC3, P4]
