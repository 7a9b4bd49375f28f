mutation: unknown-tenant-accepted
system: relay
title: events of a tenant that the contract does not name are let in
edit:
  package: ./examples/relay
  function: readEvent
  code:
    old: 'json.Unmarshal(e.fields[tenantField], &tenant) != nil || !contract.knows(tenant)'
    new: 'json.Unmarshal(e.fields[tenantField], &tenant) != nil'
fails:
  - {scenario: BAD-events, check: push prints}
  - {scenario: BAD-events, check: refused}
