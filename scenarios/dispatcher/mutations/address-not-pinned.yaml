mutation: address-not-pinned
system: dispatcher
title: a retry goes to the user's current address, with the original key
edit:
  package: ./dispatcher
  function: (*Dispatcher).holdClaim
  code:
    old: address = coalesce(address, $6)
    new: address = $6
fails:
  - {scenario: A1, check: push body}
