mutation: refusal-not-counted
system: relay
title: refusals are not counted
edit:
  package: ./examples/systems/relay
  function: (*Intake).Push
  code:
    old: counted.refuse(wrong.reason)
    new: ""
fails:
  - {scenario: BAD-events, check: refused}
  - {scenario: R1, check: refused}
  - {scenario: R2, check: refused}
also: [RN-A]
