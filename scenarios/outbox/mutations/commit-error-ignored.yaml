mutation: commit-error-ignored
system: outbox
title: a COMMIT that fails is taken for one that was done, so what it should have kept is lost
edits:
  - package: ./examples/outbox
    function: (*Sender).accept
    code:
      old: if err := tx.Commit(ctx); err != nil {
      new: if err := tx.Commit(ctx); false {
  - package: ./examples/outbox
    function: (*Queue).Send
    code:
      old: if err := tx.Commit(ctx); err != nil {
      new: if err := tx.Commit(ctx); false {
  - package: ./examples/outbox
    function: (*Inbox).book
    code:
      old: if err := tx.Commit(ctx); err != nil {
      new: if err := tx.Commit(ctx); false {
fails:
  - {scenario: SV-queue-before, check: deliveries of M1}
  - {scenario: SV-booking-before, check: ledger}
