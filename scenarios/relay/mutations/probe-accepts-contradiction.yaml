mutation: probe-accepts-contradiction
system: relay
title: the probe accepts a contradictory contract
edit:
  package: ./examples/systems/relay/cmd/probe
  function: readTerms
  code:
    old: |
      if read.asked > read.effective {
          return nil, fmt.Errorf("contract: NOTIFYD_QUEUE_MAX_BYTES: %d is more than "+
              "NOTIFYD_QUEUE_SIZE_BYTES, %d", read.asked, read.effective)
      }
    new: ""
fails:
  - {scenario: RN-E, check: probe ended}
  - {scenario: RN-E, check: probe prints}
