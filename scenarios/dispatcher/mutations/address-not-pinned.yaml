mutation: address-not-pinned
system: dispatcher
title: a later attempt goes to the address of the day, under the key of the first
edit:
  package: ./dispatcher
  function: (*Dispatcher).holdClaim
  code:
    old: address = coalesce(address, $6)
    new: address = $6
fails:
  - {scenario: A1, check: push body}
