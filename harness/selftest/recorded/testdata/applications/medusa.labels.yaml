findings:
  capture-beside-cancel-check-then-act: harmful. The order is cancelled while its payment is captured, and nothing is refunded
  capture-stripe-capture-dual-write: harmful. The money is captured at Stripe, Medusa does not know it, and refuses the repeat
  cancel-stripe-cancel-unknown-as-failure: harmless. The order is cancelled, and the repeat is refused for just that reason
  cancel-stripe-cancel-swallowed-error: harmful. The order is cancelled, but the buyer's money stays reserved, and can still be captured
  capture-beside-cancel-lost-update: repeated. It is the race of the first finding, the other way round
  cancel-order-change-action-no-deduplication: harmful. The repeat credits the order again, so its totals are wrong
  refund-order-credit-line-check-then-act: harmful. Two refunds at once are each booked twice
  refund-refund-status-orphaned-job: harmful. Stripe has made the refund, Medusa shows it as pending for ever, and refuses the repeat
questions:
  refund-refund-twice-dual-write: harmful. The refund stays pending, Stripe never gets it, and the repeat is refused
