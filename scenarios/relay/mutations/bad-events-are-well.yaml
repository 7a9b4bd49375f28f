mutation: bad-events-are-well
system: relay
title: health ignores malformed events
edit:
  package: ./examples/systems/relay
  function: isError
  code:
    old: return true
    new: return false
fails:
  - {scenario: BAD-events, check: health prints}
