findings:
  order-checkout-paid-id-order-order-unknown-as-failure: harmful. The money is captured, and there is no order
  order-beside-rival-check-then-act: harmful. The second buyer with the voucher is charged, and gets no order. The headline PAID TWICE is wrong for that
  order-checkout-paid-id-basket-basket-status-no-timeout: harmful. The mail has no timeout. The buyer is charged, and never sees that the order is placed
  process-beside-cancel-check-then-act: harmful. A cancelled order comes back to life
  rival-checkout-paid-id-offer-conditionaloffer-total-discount-wrong: harmless. Two buyers at once lose an update of that sum. It would matter if the offer had a limit, and this one has none
  order-checkout-paid-id-smtp-send-swallowed-error: harmful. The buyer is charged and has an order, but gets no mail, and the basket is open again
questions:
  order-checkout-paid-id-order-order-analytics-tracked-split-transaction: harmless. Only the thank-you page sets that flag. The charge and the order are right
  order-checkout-paid-id-thumbnail-kvstore-wrong: harmless. It is a cache, whose rows differ by chance
  order-stripe-capture-unchecked-payment: false. Only the buyer's return captures the money, so nothing is charged
  process-order-ordernote-check-then-act: harmless. The order's history has one note twice
