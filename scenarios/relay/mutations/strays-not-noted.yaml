mutation: strays-not-noted
system: relay
title: an ACK for an unknown item is silently ignored
edit:
  package: ./examples/systems/relay
  function: takeStrays
  code:
    old: if len(strays) > 0 {
    new: if len(strays) > len(heard) {
fails:
  - {scenario: STRAY, check: health prints}
