findings:
  order-checkout-paid-id-order-order-unknown-as-failure: harmful. The money is captured, and there is no order
  order-beside-rival-check-then-act: harmful. The second buyer with the voucher is charged, and gets no order. The Why names the stock, but the stale read is that of the voucher
  order-checkout-paid-id-stripe-capture-no-retry: harmful. The order is placed and paid, and the buyer sees an error because the session is not saved
  order-checkout-paid-id-basket-basket-status-no-timeout: harmful. The mail has no timeout. The buyer is charged, and never sees that the order is placed
  order-checkout-paid-id-basket-basket-status-dual-write: harmful. The buyer is charged, and gets only errors and no mail. The basket stays frozen
  process-beside-cancel-check-then-act: harmful. A cancelled order comes back to life
questions:
  order-stripe-capture-unchecked-payment: false. Only the buyer's return captures the money, so nothing is charged
  order-checkout-paid-id-order-order-analytics-tracked-split-transaction: harmless. Only the thank-you page sets that flag. The charge and the order are right
  order-checkout-paid-id-worker-lost: harmless. Nothing is charged, and the buyer gets the basket back
  order-beside-rival-check-then-act: harmless. It only counts how often the voucher was put into a basket
  order-beside-rival-race: harmless. It is a cache, whose rows differ by chance
  process-order-ordernote-check-then-act: harmless. The order's history has one note twice
  order-checkout-paid-id-thumbnail-kvstore-split-transaction: harmless. It is a cache
  order-checkout-paid-id-thumbnail-kvstore-split-transaction-2: harmless. It is a cache
  order-checkout-paid-id-thumbnail-kvstore-split-transaction-3: harmless. It is a cache
  order-checkout-paid-id-thumbnail-kvstore-wrong: harmless. It is a cache
  order-voucher-voucher-num-basket-additions-unchecked-payment: harmless. It only counts how often the voucher was put into a basket
  order-django-session-unchecked-payment: harmless. The basket and the session rightly stay if the buyer does not pay
  order-checkout-paid-id-worker-split-transaction: harmless. The retry is sent to the basket, as the order is placed already
