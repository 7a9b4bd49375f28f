mutation: strays-not-noted
system: relay
title: the ACK of an item that was never sent is passed over in silence
edit:
  package: ./examples/relay
  function: takeStrays
  code:
    old: if len(strays) > 0 {
    new: if len(strays) > len(heard) {
fails:
  - {scenario: STRAY, check: health prints}
