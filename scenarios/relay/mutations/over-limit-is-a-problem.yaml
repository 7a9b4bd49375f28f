mutation: over-limit-is-a-problem
system: relay
title: a normal refusal at the limit marks the relay as degraded
edit:
  package: ./examples/systems/relay
  function: isError
  code:
    old: 'case TenantOverlimit, CoreVersionMismatch, RequiredFieldMissing, QueueFull:'
    new: 'case CoreVersionMismatch, RequiredFieldMissing, QueueFull:'
fails:
  - {scenario: R3, check: health ended}
