mutation: redirect-followed
system: dispatcher
title: a redirect is followed, and its target's reply counts as the channel's
edit:
  package: ./examples/systems/program
  function: OneRequestClient
  code:
    old: return http.ErrUseLastResponse
    new: return nil
fails:
  - {scenario: U1, check: calls so far (no redirect was followed) reads}
