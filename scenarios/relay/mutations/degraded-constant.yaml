mutation: degraded-constant
system: relay
title: health never finds the relay degraded, whatever the issues
edit:
  package: ./examples/systems/relay
  function: Judge
  code:
    old: 'health.Degraded = len(health.Issues) > 0 || !health.SelfConsistent'
    new: ""
fails:
  - {scenario: R1, check: health ended}
  - {scenario: PARK, check: health ended}
