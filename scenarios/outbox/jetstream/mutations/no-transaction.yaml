mutation: no-transaction
system: outbox-jetstream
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
  - {scenario: JS4-before, check: ledger}
