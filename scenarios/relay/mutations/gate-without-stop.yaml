mutation: gate-without-stop
system: relay
title: events over a tenant's limit are counted, but still forwarded
edit:
  package: ./examples/systems/relay
  function: (*Intake).admit
  code:
    old: |
      if unacked >= i.contract.UnackedLimit {
          return Admission{}, faultOf(TenantOverlimit, "tenant %s has %d unacked items of at most %d",
              e.tenant, unacked, i.contract.UnackedLimit), nil
      }
    new: ""
fails:
  - {scenario: R3, check: queue records}
  - {scenario: R3, check: health ended}
  - {scenario: R3, check: probe ended}
also: [CHANGED-limit]
