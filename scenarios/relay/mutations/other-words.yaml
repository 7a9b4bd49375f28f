mutation: other-words
system: relay
title: the relay and the probe print in the wrong format
edits:
  - package: ./examples/systems/relay/cmd/relay
    function: printDelivery
    code:
      old: |
        "RESULT PARKED item=%s\n"
      new: |
        "parked %s\n"
  - package: ./examples/systems/relay/cmd/relay
    function: pushAll
    code:
      old: |
        "ADMITTED item=%s\n"
      new: |
        "admitted %s\n"
  - package: ./examples/systems/relay/cmd/relay
    function: health
    code:
      old: err := json.NewEncoder(os.Stdout).Encode(health); err != nil
      new: _, err := fmt.Println(health); err != nil
  - package: ./examples/systems/relay/cmd/probe
    function: (*seen).print
    code:
      old: |
        "PROBE %s=%d\n"
      new: |
        "probe %s=%d\n"
  - package: ./examples/systems/relay/cmd/probe
    function: run
    code:
      old: |
        "RESULT: OK"
      new: |
        "result: ok"
  - package: ./examples/systems/relay/cmd/probe
    function: run
    code:
      old: |
        fmt.Fprintln(output, "RESULT: BAD")
        return exitBad
        }
      new: |
        fmt.Fprintln(output, "result: bad")
        return exitBad
        }
  - package: ./examples/systems/relay/cmd/probe
    function: run
    code:
      old: |
        "[FATAL] %v\n"
      new: |
        "fatal: %v\n"
fails:
  - {scenario: RN-0, check: health prints}
  - {scenario: LOST, check: probe prints}
also: [BUFFER, CHANGED-limit, DOWN, EARLY, LIMIT-one, LIMIT-others, PARK, R3-seed, R4, R7, REPORTS, RN-F]
