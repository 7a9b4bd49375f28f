mutation: self-consistent-constant
system: relay
title: health always finds the figures consistent
edit:
  package: ./examples/systems/relay
  function: Judge
  code:
    old: health.SelfConsistent = selfConsistent(report)
    new: health.SelfConsistent = true
fails:
  - {scenario: CHANGED-capacity, check: health prints}
