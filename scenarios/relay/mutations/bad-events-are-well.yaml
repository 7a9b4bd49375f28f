mutation: bad-events-are-well
system: relay
title: health passes over events that nobody can read
edit:
  package: ./examples/relay
  function: isError
  code:
    old: return true
    new: return false
fails:
  - {scenario: BAD-events, check: health prints}
