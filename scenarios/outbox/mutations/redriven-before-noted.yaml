mutation: redriven-before-noted
system: outbox
title: a redriven delivery is committed before its letter is marked; a crash in between doubles it
edit:
  package: ./examples/systems/outbox
  function: (*Queue).Redrive
  code:
    old: _, err = tx.Exec(ctx,
    new: |
      if err := tx.Commit(ctx); err != nil {
          return nil, err
      }
      if tx, err = begin(ctx, q.database); err != nil {
          return nil, err
      }
      _, err = tx.Exec(ctx,
fails:
  - {scenario: DL5, check: deliveries}
  - {scenario: DL5, check: unacked}
