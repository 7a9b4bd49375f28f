mutation: probe-needs-no-topology
system: relay
title: the probe ignores a missing contract file
edit:
  package: ./examples/systems/relay/cmd/probe
  function: readPairs
  code:
    old: |
      if err != nil {
          return fmt.Errorf("contract %s: %w", file, err)
      }
      defer opened.Close()
    new: |
      if err != nil {
          return nil
      }
      defer opened.Close()
fails:
  - {scenario: RN-F, check: probe prints}
