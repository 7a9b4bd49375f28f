findings:
  donate-smtp-send-no-deduplication: harmful. A donation is saved and mailed again for each copy of its webhook
questions:
  donate-brute-unchecked-payment: harmless. The rate limiter and the price for donations rightly stay if the buyer does not pay
  donate-brute-no-retry: harmless. The buyer is told of the error before any payment. Only the rate limiter and the price stay
  gift-milestones-id-no-retry: false. Ghost adds that row after a delay that it draws at each start. The fault has nothing to do with it
  gift-refund-milestones-lost: false. It is that row again, which comes by chance
