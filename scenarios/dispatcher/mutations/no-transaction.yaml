mutation: no-transaction
system: dispatcher
title: each statement is committed by itself, so what a crash cuts short is there by half
edit:
  package: ./examples/program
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
