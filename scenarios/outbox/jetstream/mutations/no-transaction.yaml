mutation: no-transaction
system: outbox-jetstream
title: each statement is committed by itself, so what a crash cuts short is there by half
edit:
  package: ./examples/outbox
  function: begin
  code:
    old: return tx, nil
    new: |
      _, err = tx.Exec(ctx, "ROLLBACK")
      return tx, err
fails:
  - {scenario: JS4-before, check: ledger}
