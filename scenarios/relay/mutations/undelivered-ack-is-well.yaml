mutation: undelivered-ack-is-well
system: relay
title: health doesn't compare ACKs with deliveries
edit:
  package: ./examples/systems/relay
  function: Judge
  code:
    old: |
      if report.Acked != report.PushesDelivered {
          note("acked=%d pushes_delivered=%d", report.Acked, report.PushesDelivered)
      }
    new: ""
fails:
  - {scenario: EARLY, check: health prints}
