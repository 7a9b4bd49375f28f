mutation: prefix-is-the-name
system: relay
title: a required prefix must match the whole field name
edit:
  package: ./examples/systems/relay
  function: (*event).hasPrefix
  code:
    old: strings.HasPrefix(name, prefix)
    new: name == prefix
fails:
  - {scenario: R2, check: push-good prints}
  - {scenario: R6, check: push prints}
  - {scenario: R3-seed, check: queue records}
also: [LATE, LIMIT-others, RN-B]
