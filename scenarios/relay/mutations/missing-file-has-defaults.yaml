mutation: missing-file-has-defaults
system: relay
title: a missing contract file falls back to defaults
edit:
  package: ./examples/systems/relay
  function: readSettings
  code:
    old: |
      return nil, read.wrong("", fmt.Sprintf("all contract files must be there: %v", err))
    new: |
      read.values = map[string]string{
          KeyProducer: "core", KeyQueueURLIn: "DATABASE_URL", KeySinkURLIn: "SINK_URL",
      }
      return read, nil
fails:
  - {scenario: RN-F, check: push ended}
  - {scenario: RN-F, check: touched queues}
  - {scenario: RN-F, check: health ended}
  - {scenario: RN-F, check: sink requests}
