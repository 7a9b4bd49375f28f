mutation: lease-left-behind
system: dispatcher
title: a finished task keeps the name of its last holder
edit:
  package: ./dispatcher
  function: (*Dispatcher).updateTask
  code:
    old: lease_owner = NULL, lease_until = NULL,
    new: lease_until = NULL,
fails:
  - {scenario: T1, check: leases_left}
  - {scenario: N2, check: leases_left}
