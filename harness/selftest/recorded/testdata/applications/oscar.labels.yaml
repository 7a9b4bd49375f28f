findings:
  order-checkout-paid-id-order-order-analytics-tracked-split-transaction: harmless. Only the thank-you page sets that flag. The charge and the order are right
  rival-checkout-paid-id-order-order-analytics-tracked-split-transaction: repeated. It is the first finding, for the other buyer
  order-checkout-paid-id-order-line-unknown-as-failure: harmful. The money is captured, and there is no order
  order-checkout-paid-id-order-line-swallowed-error: false. Stripe refuses the capture, so the money is only reserved. The page shows an error, and the basket is open again
  order-checkout-paid-id-offer-conditionaloffer-total-discount-no-retry: harmful. The buyer is charged and has an order, but sees an error page, and may buy again
  process-beside-cancel-check-then-act: harmful. A cancelled order comes back to life
questions:
  order-checkout-paid-id-django-session-lost: harmless. A buyer whose card is declined rightly keeps the session and the basket
  order-checkout-paid-id-worker-swallowed-error: repeated. The money is captured, and there is no order, as in the third finding
  order-beside-rival-lost-update: harmless. The number only counts how often the voucher was put into a basket
  order-checkout-paid-id-thumbnail-kvstore-wrong: harmless. It is a cache, whose rows differ by chance
  rival-order-line-unchecked-payment: false. Only the buyer's return captures the money, so nothing is charged
  rival-basket-thumbnail-kvstore-split-transaction: harmless. It is that cache again
  process-order-orderstatuschange-order-id-lost: false. The rows name the right order. It says "1 instead of 1"
  process-order-ordernote-check-then-act: harmless. The order's history has one note twice
  process-beside-cancel-check-then-act: repeated. It is the race of the last finding, the other way round
