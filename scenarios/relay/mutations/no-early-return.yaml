mutation: no-early-return
system: relay
title: an invalid event is counted as refused, but still queued
edit:
  package: ./examples/systems/relay
  function: (*Intake).admit
  code:
    old: |
      if wrong := e.validate(i.contract); wrong != nil {
          return Admission{}, wrong, nil
      }
    new: |
      if wrong := e.validate(i.contract); wrong != nil {
          counted.refuse(wrong.reason)
      }
fails:
  - {scenario: R1, check: queue records}
  - {scenario: R1, check: sink requests}
  - {scenario: R2, check: queue records}
