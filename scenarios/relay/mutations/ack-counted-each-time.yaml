mutation: ack-counted-each-time
system: relay
title: a repeated ACK is counted as a new one
edits:
  - package: ./examples/systems/relay
    function: ackOne
    code:
      old: |
        if item.isAcked {
            counted.add(acksRepeated, 1)
            return false, nil
        }
      new: ""
  - package: ./examples/systems/relay
    function: ackOne
    code:
      old: WHERE id = $1 AND acked_as IS NULL
      new: WHERE id = $1
fails:
  - {scenario: OVERTAKEN, check: counted acked}
  - {scenario: OVERTAKEN, check: probe ended}
  - {scenario: R4, check: counted acked}
