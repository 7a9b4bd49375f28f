findings:
  order-checkout-paid-id-order-order-unknown-as-failure: harmful. The money is captured, and there is no order
  order-checkout-paid-id-order-order-swallowed-error: repeated. The reply to the capture is lost, and the same handler takes that for a failure
  order-beside-rival-check-then-act: harmful. The second buyer with the voucher is charged, and gets no order
  order-checkout-paid-id-stripe-capture-no-retry: harmful. The buyer is charged and has an order, but sees an error page, and may buy again
  order-checkout-paid-id-basket-basket-status-no-timeout: harmful. The mail has no timeout. The buyer is charged, and never sees that the order is placed
  order-checkout-paid-id-basket-basket-status-dual-write: harmful. The buyer is charged and has an order, but gets an error page and no mail
  process-beside-cancel-check-then-act: harmful. A cancelled order comes back to life
  rival-checkout-paid-id-offer-conditionaloffer-total-discount-wrong: harmless. Two buyers at once lose an update of that sum. It would matter if the offer had a limit, and this one has none
questions:
  order-checkout-paid-id-order-order-analytics-tracked-split-transaction: harmless. Only the thank-you page sets that flag. The charge and the order are right
  order-checkout-paid-id-worker-swallowed-error: harmless. Stripe refuses the capture, so the money is only reserved. The page shows an error, and the basket is open again
  order-beside-rival-lost-update: harmless. The number only counts how often the voucher was put into a basket
  process-thumbnail-kvstore-no-retry: harmless. It is a cache, whose rows differ by chance
  order-stripe-capture-unchecked-payment: false. Only the buyer's return captures the money, so nothing is charged
  order-beside-rival-check-then-act: harmless. It is that cache again
  process-order-ordernote-check-then-act: harmless. The order's history has one note twice
  process-beside-cancel-check-then-act: repeated. It is the race of the last finding, the other way round
