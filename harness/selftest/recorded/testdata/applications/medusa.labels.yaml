findings:
  cancel-stripe-cancel-unknown-as-failure: harmful. The payment is cancelled at Stripe and the order is not. The outage is answered with 401, so the client gives up
  cancel-stripe-cancel-split-transaction: harmful. The payment is cancelled at Stripe. A pending change of the order stays, and makes Medusa refuse the repeat
questions:
  refund-refund-twice-dual-write: harmful. The refund stays pending, Stripe never gets it, and the repeat is refused
  cancel-payment-data-swallowed-error: harmful. The order is cancelled, but its payment still shows as one that can be captured
