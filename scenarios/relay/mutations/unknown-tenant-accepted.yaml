mutation: unknown-tenant-accepted
system: relay
title: events from unknown tenants are admitted
edit:
  package: ./examples/systems/relay
  function: readEvent
  code:
    old: 'json.Unmarshal(e.fields[tenantField], &tenant) != nil || !contract.knows(tenant)'
    new: 'json.Unmarshal(e.fields[tenantField], &tenant) != nil'
fails:
  - {scenario: BAD-events, check: push prints}
  - {scenario: BAD-events, check: refused}
