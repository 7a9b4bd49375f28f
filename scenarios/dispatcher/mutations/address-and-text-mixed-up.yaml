mutation: address-and-text-mixed-up
system: dispatcher
title: the request swaps address and text
edit:
  package: ./dispatcher
  function: sendRequest
  code:
    old: claim.Address, claim.Body
    new: claim.Body, claim.Address
fails:
  - {scenario: N2, check: push body}
  - {scenario: N2, check: sms body}
