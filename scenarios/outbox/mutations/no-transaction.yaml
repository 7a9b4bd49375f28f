mutation: no-transaction
system: outbox
title: each statement commits separately, so a crash leaves partial writes
edit:
  package: ./examples/systems/outbox
  function: begin
  code:
    old: return tx, nil
    new: |
      _, err = tx.Exec(ctx, "ROLLBACK")
      return tx, err
fails:
  - {scenario: O1-kill-before, check: unsent}
  - {scenario: O4-kill-before, check: ledger}
  - {scenario: DL5, check: deliveries after the first kill}
