mutation: resolve-unguarded
system: relay
title: an item that is not parked is resolved all the same
edit:
  package: ./examples/relay
  function: Resolve
  code:
    old: WHERE id = $1 AND parked
    new: WHERE id = $1
fails:
  - {scenario: PARK, check: resolve-early ended}
