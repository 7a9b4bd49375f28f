mutation: id-per-delivery
system: relay
title: each delivery has a new id, so the sink can't detect redeliveries
edit:
  package: ./examples/systems/relay
  function: claimIn
  code:
    old: RETURNING id, tenant, body
    new: |
      RETURNING id || '.' || deliveries, tenant, body
fails:
  - {scenario: SEARCH, check: sink effects}
  - {scenario: SEARCH-all, check: sink effects}
  - {scenario: R7, check: sink effects}
  - {scenario: LOST, check: sink effects}
  - {scenario: OVERTAKEN, check: sink effects}
also: [CLAIM-two, DOWN, EARLY, LATE, PARK, RN-I, TWO]
