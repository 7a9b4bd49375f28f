findings:
  refund-stripe-refund-unknown-as-failure: harmful. Stripe has made the refund, and the admin is told 401 because the database is down. After another fault, Medusa saves it as failed
  capture-beside-cancel-check-then-act: harmful. The order is cancelled while its payment is captured, and nothing is refunded
  capture-order-transaction-dual-write: harmful. The money is captured at Stripe, Medusa does not know it, and refuses the repeat
  cancel-stripe-cancel-unknown-as-failure: harmless. The order is cancelled, and the repeat is refused for just that reason
  cancel-stripe-cancel-split-transaction: harmful. The payment is cancelled, the order stays pending, and the repeat is refused
  capture-stripe-capture-unknown-as-failure: repeated. It is the 401 of the first finding, for a capture
  cancel-order-change-action-no-deduplication: harmful. The repeat credits the order again, so its totals are wrong
  refund-order-credit-line-check-then-act: harmful. Two refunds at once are each booked twice
  refund-payment-collection-raw-refunded-amount-split-transaction: harmful. Stripe has refunded 11.00, and Medusa's refunded amount stays 0
questions:
  refund-refund-twice-dual-write: harmful. The refund stays pending, Stripe never gets it, and the repeat is refused
  refund-refund-status-orphaned-job: harmful. Stripe has made the refund, Medusa shows it as pending for ever, and refuses the repeat. --time has ended before its 32 days
  capture-capture-split-transaction: harmful. The payment is captured, Medusa deletes its capture, and the repeat is told 200. --time has ended before its 32 days
  cancel-payment-data-swallowed-error: harmful. The order is cancelled, but the buyer's money stays reserved, and can still be captured. --time has ended before its 32 days
  cancel-order-status-dual-write: repeated. The payment is cancelled and the order stays pending, as in a finding
  cancel-stripe-cancel-swallowed-error: repeated. The buyer's money stays reserved, as in another question
  refund-order-change-status-orphaned-job: repeated. The refund stays pending, as in another question
