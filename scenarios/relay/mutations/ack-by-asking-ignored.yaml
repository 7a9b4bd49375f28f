mutation: ack-by-asking-ignored
system: relay
title: collect ignores the ACKs that it gets
edit:
  package: ./examples/systems/relay
  function: (*Courier).Collect
  code:
    old: takeACKs(ctx, c.database, answer.acks)
    new: 'takeACKs(ctx, c.database, answer.acks[:0])'
fails:
  - {scenario: LATE, check: collect prints}
  - {scenario: LATE, check: acked}
  - {scenario: LATE, check: sink requests}
