mutation: sent-is-caught
system: relay
title: a sent item counts as acked, whatever the sink replies
edit:
  package: ./examples/systems/relay
  function: (*Courier).RunOnce
  code:
    old: takeACKs(ctx, c.database, answer.acks)
    new: takeACKs(ctx, c.database, []string{item.id})
fails:
  - {scenario: SEARCH, check: acked only after an ACK}
  - {scenario: SEARCH-all, check: acked only after an ACK}
  - {scenario: R3, check: unacked_by_tenant}
  - {scenario: R3, check: probe ended}
also: [STRAY]
