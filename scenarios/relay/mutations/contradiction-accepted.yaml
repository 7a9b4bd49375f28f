mutation: contradiction-accepted
system: relay
title: the relay accepts a contract whose requested capacity exceeds the effective one
edit:
  package: ./examples/systems/relay
  function: (*Contract).fill
  code:
    old: |
      if c.QueueMaxBytes > c.QueueSizeBytes {
          return limits.wrong(KeyMaxBytes, fmt.Sprintf(
              "%d bytes asked for are more than the %d of %s: the contract contradicts itself",
              c.QueueMaxBytes, c.QueueSizeBytes, KeySizeBytes))
      }
    new: ""
fails:
  - {scenario: RN-E, check: push ended}
  - {scenario: RN-E, check: touched queues}
  - {scenario: RN-E, check: health ended}
  - {scenario: RN-E, check: sink requests}
