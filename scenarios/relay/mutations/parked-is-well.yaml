mutation: parked-is-well
system: relay
title: health ignores parked items
edit:
  package: ./examples/systems/relay
  function: Judge
  code:
    old: |
      {"parked", report.Parked}
    new: '{"parked", 0}'
fails:
  - {scenario: PARK, check: health ended}
