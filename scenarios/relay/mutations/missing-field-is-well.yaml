mutation: missing-field-is-well
system: relay
title: health ignores events that lack a field
edit:
  package: ./examples/systems/relay
  function: Judge
  code:
    old: |
      {"field_missing_acked", report.FieldMissingAcked},
    new: ""
fails:
  - {scenario: R2, check: health ended}
