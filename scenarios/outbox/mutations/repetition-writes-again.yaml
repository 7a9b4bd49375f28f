mutation: repetition-writes-again
system: outbox
title: accepting a contract again resets its message
edit:
  package: ./examples/systems/outbox
  function: (*Sender).accept
  code:
    old: return false, compareAccepted(ctx, tx, contract)
    new: |
      _, err := tx.Exec(ctx,
          `UPDATE outbox SET sent_at = NULL, failures = failures + 1 WHERE contract_id = $1`,
          contract.ID)
      if err == nil {
          err = tx.Commit(ctx)
      }
      return false, err
fails:
  - {scenario: O1-kill, check: outbox after the retry}
