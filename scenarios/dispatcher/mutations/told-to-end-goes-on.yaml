mutation: told-to-end-goes-on
system: dispatcher
title: a worker keeps claiming tasks after SIGTERM
edit:
  package: ./examples/systems/program
  function: (*Pace).Loop
  code:
    old: for stopping.Err() == nil
    new: for ctx.Err() == nil
fails:
  - {scenario: P4, check: claimants when the old worker exited}
  - {scenario: P4, check: attempt_workers}
