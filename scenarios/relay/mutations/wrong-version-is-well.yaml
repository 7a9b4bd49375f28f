mutation: wrong-version-is-well
system: relay
title: health ignores events with the wrong version
edit:
  package: ./examples/systems/relay
  function: Judge
  code:
    old: |
      {"version_mismatch_acked", report.VersionMismatchAcked},
    new: ""
fails:
  - {scenario: R1, check: health ended}
