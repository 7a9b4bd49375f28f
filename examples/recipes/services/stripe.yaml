scenario: stripe
title: Stripe's SDKs create a customer and a payment, confirm it, refund it, and repeat a request
system: services
matrix: {sdk: [stripe-node, stripe-python]}
steps:
  - run:
      program: "${matrix.sdk}"
      prints:
        - created requires_payment_method 4900 of cus_1
        - confirmed succeeded 4900
        - refunded succeeded pi_1
        - repeated succeeded true
        - refused 400
        - found ann@example.com 7 2
expect:
  - check: {journal: stripe, field: call, column: [customer, payment_intent, confirm, refund, pay, pay, pay, read, list, search]}
  - check: {journal: stripe.pay, count: {requests: 3, effects: 1}}
