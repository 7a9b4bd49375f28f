mutation: no-fields-accepted
system: relay
title: an empty list of required fields is accepted
edits:
  - package: ./examples/systems/relay
    function: readSettings
    code:
      old: |
        if read.values[key] == "" {
      new: 'if _, given := read.values[key]; !given {'
  - package: ./examples/systems/relay
    function: (*settings).list
    code:
      old: |
        entries[i] == ""
      new: |
        entries[i] == "?"
fails:
  - {scenario: "BAD-contract[conf=no-fields]", check: push ended}
  - {scenario: "BAD-contract[conf=no-fields]", check: touched queues}
