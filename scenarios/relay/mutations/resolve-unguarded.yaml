mutation: resolve-unguarded
system: relay
title: an item can be resolved without being parked
edit:
  package: ./examples/systems/relay
  function: Resolve
  code:
    old: WHERE id = $1 AND parked
    new: WHERE id = $1
fails:
  - {scenario: PARK, check: resolve-early ended}
