# Stripe, https://docs.stripe.com/api. This file declares what its calls mean. Their behavior, including their amounts,
# is in fakes/stripe.
#
# Stripe rejects a key that is reused with different parameters, or while its first request is in progress. It may forget a key after
# 24 hours. Until then, a key keeps its first reply, even a 500 (https://docs.stripe.com/api/idempotent_requests).
host: [api.stripe.com, checkout.stripe.com, billing.stripe.com]
key: {header: Idempotency-Key, reused: 400, in_use: 409, expires: 24h, keeps_errors: true}
calls:
  customer: {post: /v1/customers}
  product: {post: /v1/products, does: prepare}
  price: {post: /v1/prices, does: prepare}
  # The calls that begin with `reserve` only hold the money (https://docs.stripe.com/payments/place-a-hold-on-a-payment-method).
  reserve: {post: /v1/payment_intents, with: {confirm: true, capture_method: manual}, does: authorize}
  pay: {post: /v1/payment_intents, with: {confirm: true}, does: charge}
  payment_intent: {post: /v1/payment_intents, does: offer}
  reserve_intent: {post: "/v1/payment_intents/{id}/confirm", with: {capture_method: manual}, does: authorize}
  confirm: {post: "/v1/payment_intents/{id}/confirm", does: charge}
  capture: {post: "/v1/payment_intents/{id}/capture", does: charge}
  cancel: {post: "/v1/payment_intents/{id}/cancel", does: cancel, undoes: [payment_intent, reserve, reserve_intent, buy]}
  reserve_charge: {post: /v1/charges, with: {capture: false}, does: authorize}
  capture_charge: {post: "/v1/charges/{id}/capture", does: charge}
  charge: {post: /v1/charges, does: charge}
  refund:
    post: [/v1/refunds, "/v1/charges/{charge}/refunds"]
    does: refund
    undoes: [pay, confirm, capture, charge, reserve_charge, capture_charge, pay_invoice, buy]
  transfer: {post: /v1/transfers, says: [transfers, transferred]}
  payout: {post: /v1/payouts, says: [makes a payout, paid out]}
  setup_intent: {post: /v1/setup_intents, does: prepare}
  customer_session: {post: /v1/customer_sessions, does: prepare}
  ephemeral_key: {post: /v1/ephemeral_keys, does: prepare}
  invoice: {post: /v1/invoices}
  preview: {post: /v1/invoices/create_preview, does: read}
  pay_invoice: {post: "/v1/invoices/{id}/pay", does: charge}
  subscription: {post: /v1/subscriptions, says: [starts a subscription, subscribed]}
  change_subscription: {post: "/v1/subscriptions/{id}"}
  cancel_subscription: {delete: "/v1/subscriptions/{id}"}
  checkout: {post: /v1/checkout/sessions, does: offer}
  expire: {post: "/v1/checkout/sessions/{id}/expire"}
  line_items: {get: "/v1/checkout/sessions/{id}/line_items"}
  portal: {post: /v1/billing_portal/sessions, does: prepare}
  webhook_endpoint: {post: /v1/webhook_endpoints}
  # The pages on which a buyer pays, and manages a subscription.
  buy: {get: "/c/pay/{id}", buyer: {}, does: charge, decline: {event: payment_intent.payment_failed}}
  visit: {get: "/p/session/{id}"}
  # Stripe makes this call to itself when it charges for an invoice, as at a renewal.
  bill: {post: "/bill/{invoice}", says: [charges, charged]}
  # The rest of the API.
  action: {post: ["/v1/checkout/sessions/{id}/*", "/v1/{kind}/{id}/*"]}
  update: {post: "/v1/{kind}/{id}"}
  create: {post: "/v1/{kind}"}
  delete: {delete: "/v1/*/{id}"}
  search: {get: "/v1/{kind}/search"}
  list: {get: ["/v1/{kind}", /v1/checkout/sessions]}
  read: {get: ["/v1/{kind}/{id}", "/v1/checkout/sessions/{id}"]}
  other: {get: "/v1/*"}

# https://docs.stripe.com/webhooks
webhooks: {sign: stripe, secret: "*=whsec_*"}

