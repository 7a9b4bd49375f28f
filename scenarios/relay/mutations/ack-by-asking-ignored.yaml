mutation: ack-by-asking-ignored
system: relay
title: the sink is asked for a late ACK, and what it answers is not taken in
edit:
  package: ./examples/relay
  function: (*Courier).Collect
  code:
    old: takeACKs(ctx, c.database, answer.acks)
    new: 'takeACKs(ctx, c.database, answer.acks[:0])'
fails:
  - {scenario: LATE, check: collect prints}
  - {scenario: LATE, check: acked}
  - {scenario: LATE, check: sink requests}
