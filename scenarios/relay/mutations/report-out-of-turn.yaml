mutation: report-out-of-turn
system: relay
title: reports are written without a lock, so older figures replace newer ones
edit:
  package: ./examples/systems/relay
  function: WriteReport
  code:
    old: LOCK TABLE queue IN SHARE UPDATE EXCLUSIVE MODE
    new: SELECT
fails:
  - {scenario: REPORTS, check: probe ended}
