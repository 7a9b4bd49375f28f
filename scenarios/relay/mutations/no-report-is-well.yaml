mutation: no-report-is-well
system: relay
title: health exits with 0 when there is no report to judge
edit:
  package: ./examples/systems/relay/cmd/relay
  function: tell
  code:
    old: |
      case errors.Is(err, relay.ErrNoReport):
          return exitProblem
    new: |
      case errors.Is(err, relay.ErrNoReport):
          return 0
fails:
  - {scenario: R6, check: health-before ended}
