mutation: no-transaction
system: dispatcher
title: each statement commits separately, so a crash leaves partial writes
edit:
  package: ./examples/systems/program
  function: (*Session).BeginTx
  code:
    old: return s.connection.BeginTx(ctx, options)
    new: |
      tx, err := s.connection.BeginTx(ctx, options)
      if err == nil {
          _, err = tx.Exec(ctx, "ROLLBACK")
      }
      return tx, err
fails:
  - {scenario: D1-before, check: attempts}
