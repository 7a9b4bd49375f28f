mutation: pushed-not-counted
system: relay
title: offered events are not counted
edit:
  package: ./examples/systems/relay
  function: (*Intake).Push
  code:
    old: 'counted := changes{{pushed, 1}}'
    new: 'counted := changes{}'
fails:
  - {scenario: BAD-events, check: counted pushed}
  - {scenario: R5, check: counted pushed}
  - {scenario: R7, check: counted pushed}
also: [RN-C]
