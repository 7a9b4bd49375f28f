# Stripe, https://docs.stripe.com/api. It rejects a key that is reused with different parameters, or while
# its first request is in progress. It may forget a key after 24 hours (https://docs.stripe.com/api/idempotent_requests).
host: api.stripe.com
key: {header: Idempotency-Key, reused: 400, in_use: 409, expires: 24h}
calls:
  customer: {post: /v1/customers, id: cus_, answer: {body: {object: customer}}}
  # Money moves at `pay`, `confirm`, `capture`, `charge`, `refund`, `transfer`, `payout` and `pay_invoice`.
  pay:
    post: /v1/payment_intents
    with: {confirm: true}
    id: pi_
    says: [charges, charged]
    answer:
      body: {object: payment_intent, status: succeeded, client_secret: "${id}_secret", latest_charge: "ch_${id}"}
    makes: {/v1/charges: {id: "ch_${id}", object: charge, payment_intent: "${id}", paid: true, refunded: false}}
  payment_intent:
    post: /v1/payment_intents
    id: pi_
    answer: {body: {object: payment_intent, status: requires_confirmation, client_secret: "${id}_secret"}}
  confirm:
    post: "/v1/payment_intents/{id}/confirm"
    says: [charges, charged]
    answer: {body: {status: succeeded, latest_charge: "ch_${id}"}}
    makes: {/v1/charges: {id: "ch_${id}", object: charge, payment_intent: "${id}", paid: true, refunded: false}}
  capture:
    post: "/v1/payment_intents/{id}/capture"
    says: [charges, charged]
    answer: {body: {status: succeeded, latest_charge: "ch_${id}"}}
    makes: {/v1/charges: {id: "ch_${id}", object: charge, payment_intent: "${id}", paid: true, refunded: false}}
  cancel: {post: "/v1/payment_intents/{id}/cancel", answer: {body: {status: canceled}}}
  charge:
    post: /v1/charges
    id: ch_
    says: [charges, charged]
    answer: {body: {object: charge, status: succeeded, paid: true, refunded: false}}
  refund: {post: /v1/refunds, id: re_, says: [refunds, refunded], answer: {body: {object: refund, status: succeeded}}}
  transfer: {post: /v1/transfers, id: tr_, says: [transfers, transferred], answer: {body: {object: transfer}}}
  payout:
    post: /v1/payouts
    id: po_
    says: [makes a payout, paid out]
    answer: {body: {object: payout, status: paid}}
  invoice: {post: /v1/invoices, id: in_, answer: {body: {object: invoice, status: draft}}}
  pay_invoice:
    post: "/v1/invoices/{id}/pay"
    says: [charges, charged]
    answer: {body: {object: invoice, status: paid, paid: true}}
  subscription: {post: /v1/subscriptions, id: sub_, answer: {body: {object: subscription, status: active}}}
  checkout:
    post: /v1/checkout/sessions
    id: cs_
    answer: {body: {object: checkout.session, status: open, url: "https://checkout.stripe.com/c/pay/${id}"}}
  # The rest of the API.
  action: {post: ["/v1/checkout/sessions/{id}/*", "/v1/{kind}/{id}/*"]}
  update: {post: "/v1/{kind}/{id}"}
  create: {post: "/v1/{kind}", id: obj_}
  delete: {delete: "/v1/*/{id}", answer: {body: {deleted: true}}}
  search: {get: "/v1/{kind}/search", lists: data, answer: {body: {object: search_result}}}
  list: {get: ["/v1/{kind}", /v1/checkout/sessions], lists: data, answer: {body: {object: list}}}
  read: {get: ["/v1/{kind}/{id}", "/v1/checkout/sessions/{id}"]}
  other: {get: "/v1/*", answer: {body: {object: list, data: [], has_more: false}}}
