mutation: probe-passes-over-capacity
system: relay
title: the probe doesn't check the queue's capacity against the contract
edit:
  package: ./examples/systems/relay/cmd/probe
  function: (*seen).countRecords
  code:
    old: |
      if len(records) > 0 && capacity != terms.effective {
          s.bad("the queue has %d bytes, the contract says %d", capacity, terms.effective)
      }
    new: ""
fails:
  - {scenario: CHANGED-capacity, check: probe prints}
