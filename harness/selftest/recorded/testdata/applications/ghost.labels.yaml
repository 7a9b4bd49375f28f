findings:
  donate-smtp-send-no-deduplication: harmful. A donation is saved and mailed again for each copy of its webhook
  gift-smtp-send-dual-write: harmful. The gift is paid, and after a crash its buyer never gets the mail with the link
  gift-smtp-send-swallowed-error: harmful. A temporary error of the mail server is only logged, so that mail about the gift is lost
  donate-stripe-prices-check-then-act: harmless. Two first donations at once leave a spare price. Both are charged rightly
questions:
  donate-brute-unchecked-payment: harmless. The rate limiter and the price for donations rightly stay if the buyer does not pay
  donate-brute-count-no-deduplication: harmless. The rate limiter counts the repeat
  donate-brute-no-retry: harmless. The buyer is told of the error before any payment. Only the rate limiter and the price stay
  donate-milestones-unknown-as-failure: harmless. A timer of Ghost's notes a milestone, whatever becomes of the request
  donate-stripe-price-no-idempotency-key: harmless. Stripe gets a spare price
  gift-gifts-no-deduplication: harmless. A repeated request leaves a second gift, which nobody pays and which stays pending
  donate-stripe-product-no-idempotency-key: harmless. Stripe gets a spare product
  donate-donation-payment-events-no-deduplication: repeated. It is the duplicate donation of the first finding
  ghost-get-invented: harmless. Ghost only looks for updates
