mutation: parked-is-well
system: relay
title: health passes over items that wait for a person
edit:
  package: ./examples/relay
  function: Judge
  code:
    old: |
      {"parked", report.Parked}
    new: '{"parked", 0}'
fails:
  - {scenario: PARK, check: health ended}
