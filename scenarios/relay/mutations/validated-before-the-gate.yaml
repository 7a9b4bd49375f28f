mutation: validated-before-the-gate
system: relay
title: an event is validated before its tenant's limit is checked
edit:
  package: ./examples/systems/relay
  function: (*Intake).admit
  code:
    old: 'unacked, err := lockAndCount(ctx, tx, e.tenant)'
    new: |
      if wrong := e.validate(i.contract); wrong != nil {
          return Admission{}, wrong, nil
      }
      unacked, err := lockAndCount(ctx, tx, e.tenant)
fails:
  - {scenario: LIMIT-others, check: refused}
