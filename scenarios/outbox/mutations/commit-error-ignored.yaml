mutation: commit-error-ignored
system: outbox
title: COMMIT errors are ignored, so data is lost
edits:
  - package: ./examples/systems/outbox
    function: (*Sender).accept
    code:
      old: if err := tx.Commit(ctx); err != nil {
      new: if err := tx.Commit(ctx); false {
  - package: ./examples/systems/outbox
    function: (*Queue).Send
    code:
      old: if err := tx.Commit(ctx); err != nil {
      new: if err := tx.Commit(ctx); false {
  - package: ./examples/systems/outbox
    function: (*Inbox).book
    code:
      old: if err := tx.Commit(ctx); err != nil {
      new: if err := tx.Commit(ctx); false {
fails:
  - {scenario: SV-queue-before, check: deliveries of M1}
  - {scenario: SV-booking-before, check: ledger}
