mutation: acked-not-counted
system: relay
title: an ACK marks its item but is not counted
edit:
  package: ./examples/systems/relay
  function: ackOne
  code:
    old: counted.add(acked, tag.RowsAffected())
    new: ""
fails:
  - {scenario: R7, check: counted acked}
  - {scenario: LOST, check: counted acked}
  - {scenario: TWO, check: counted acked}
  - {scenario: R6, check: health ended}
also: [LATE, PARK, REPORTS]
