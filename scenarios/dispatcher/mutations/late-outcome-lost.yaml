mutation: late-outcome-lost
system: dispatcher
title: a late outcome is not recorded
edit:
  package: ./dispatcher
  function: (*Dispatcher).finishOnce
  code:
    old: return writeLateOutcome(ctx, tx, held, seen)
    new: return nil
fails:
  - {scenario: P2, check: late}
  - {scenario: L1, check: late outcome late_outcome}
