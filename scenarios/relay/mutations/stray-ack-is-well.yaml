mutation: stray-ack-is-well
system: relay
title: health doesn't compare sink_received with acked
edit:
  package: ./examples/systems/relay
  function: Judge
  code:
    old: |
      if report.SinkReceived != report.Acked {
          note("sink_received=%d acked=%d", report.SinkReceived, report.Acked)
      }
    new: ""
fails:
  - {scenario: STRAY, check: health ended}
