# PayPal's Orders v2 and Payments v2, with one purchase unit per order. The states and the names of the errors are from
# https://github.com/paypal/paypal-rest-api-specifications (checkout_orders_v2.json and payments_payment_v2.json).
name: PayPal
host: ["api*.paypal.com", www.paypal.com, www.sandbox.paypal.com]
unit: major
# Payments keeps a key for 45 days, and Orders for 6 hours. Orders answers a replay with 200, and not 201.
# Assumption: a different or concurrent request with the same key is a replay too. The concurrent one "might fail":
# https://developer.paypal.com/api/rest/reference/idempotency.
key: {header: PayPal-Request-Id, reused: 200, expires: 1080h}
# https://developer.paypal.com/docs/checkout/standard/customize/handle-funding-failures
decline: {status: 422, body: {name: UNPROCESSABLE_ENTITY, details: [{issue: INSTRUMENT_DECLINED}]}}
missing: {body: {name: RESOURCE_NOT_FOUND, details: [{issue: INVALID_RESOURCE_ID}]}}

calls:
  # https://developer.paypal.com/api/rest/authentication
  token:
    post: /v1/oauth2/token
    does: token
    id: A21AA
    answer: {body: '{"access_token": "${id}", "token_type": "Bearer", "expires_in": 32400}'}
  # An order with a card or a saved account needs no buyer: https://developer.paypal.com/docs/checkout/save-payment-methods.
  reserve:
    post: /v2/checkout/orders
    with: {intent: AUTHORIZE}
    has: [payment_source.card.number, payment_source.card.vault_id, payment_source.paypal.vault_id, payment_source.token]
    key: {header: PayPal-Request-Id, reused: 200, replayed: 200, expires: 6h}
    does: authorize
    amount: purchase_units.0.amount.value
    currency: purchase_units.0.amount.currency_code
    creates: {order: COMPLETED, authorization: CREATED}
    returns: "${order}"
    answer: {status: 201}
  pay:
    post: /v2/checkout/orders
    has: [payment_source.card.number, payment_source.card.vault_id, payment_source.paypal.vault_id, payment_source.token]
    key: {header: PayPal-Request-Id, reused: 200, replayed: 200, expires: 6h}
    does: charge
    amount: purchase_units.0.amount.value
    currency: purchase_units.0.amount.currency_code
    creates: {order: COMPLETED, capture: COMPLETED}
    returns: "${order}"
    answer: {status: 201}
  order:
    post: /v2/checkout/orders
    key: {header: PayPal-Request-Id, reused: 200, replayed: 200, expires: 6h}
    does: offer
    amount: purchase_units.0.amount.value
    currency: purchase_units.0.amount.currency_code
    creates: {order: CREATED}
    answer: {status: 201}
  approve:
    get: /checkoutnow
    ref: token
    buyer:
      redirect: ["${order.payment_source.paypal.experience_context.return_url}", "${order.application_context.return_url}"]
      query: {token: "${id}", PayerID: QYR5Z8XDVJNXQ}
    does: approve
    object: order
    from: CREATED
    to: APPROVED
  capture:
    post: "/v2/checkout/orders/{id}/capture"
    key: {header: PayPal-Request-Id, reused: 200, replayed: 200, expires: 6h}
    does: charge
    object: order
    from: APPROVED
    to: COMPLETED
    creates: {capture: COMPLETED}
    returns: "${order}"
    answer: {status: 201}
    when_in:
      COMPLETED: {status: 422, body: {name: UNPROCESSABLE_ENTITY, details: [{issue: ORDER_ALREADY_CAPTURED}]}}
    otherwise: {status: 422, body: {name: UNPROCESSABLE_ENTITY, details: [{issue: ORDER_NOT_APPROVED}]}}
  authorize:
    post: "/v2/checkout/orders/{id}/authorize"
    key: {header: PayPal-Request-Id, reused: 200, replayed: 200, expires: 6h}
    does: authorize
    object: order
    from: APPROVED
    to: COMPLETED
    creates: {authorization: CREATED}
    returns: "${order}"
    answer: {status: 201}
    when_in:
      COMPLETED: {status: 422, body: {name: UNPROCESSABLE_ENTITY, details: [{issue: ORDER_ALREADY_AUTHORIZED}]}}
    otherwise: {status: 422, body: {name: UNPROCESSABLE_ENTITY, details: [{issue: ORDER_NOT_APPROVED}]}}
  # After a partial capture, more can follow unless it is marked as final. The fake allows 100% of the amount,
  # whereas PayPal's default limit is 115%.
  final_capture:
    post: "/v2/payments/authorizations/{id}/capture"
    with: {final_capture: true}
    has: amount
    does: charge
    amount: amount.value
    currency: amount.currency_code
    object: authorization
    from: [CREATED, PARTIALLY_CAPTURED]
    to: CAPTURED
    partly: CAPTURED
    creates: {capture: COMPLETED}
    answer: {status: 201}
    when_in:
      VOIDED: {status: 422, body: {name: UNPROCESSABLE_ENTITY, details: [{issue: AUTHORIZATION_VOIDED}]}}
      CAPTURED: {status: 422, body: {name: UNPROCESSABLE_ENTITY, details: [{issue: AUTHORIZATION_ALREADY_CAPTURED}]}}
    otherwise: {status: 422, body: {name: UNPROCESSABLE_ENTITY, details: [{issue: MAX_CAPTURE_AMOUNT_EXCEEDED}]}}
  capture_authorization:
    post: "/v2/payments/authorizations/{id}/capture"
    does: charge
    amount: amount.value
    currency: amount.currency_code
    object: authorization
    from: [CREATED, PARTIALLY_CAPTURED]
    to: CAPTURED
    partly: PARTIALLY_CAPTURED
    creates: {capture: COMPLETED}
    answer: {status: 201}
    when_in:
      VOIDED: {status: 422, body: {name: UNPROCESSABLE_ENTITY, details: [{issue: AUTHORIZATION_VOIDED}]}}
      CAPTURED: {status: 422, body: {name: UNPROCESSABLE_ENTITY, details: [{issue: AUTHORIZATION_ALREADY_CAPTURED}]}}
    otherwise: {status: 422, body: {name: UNPROCESSABLE_ENTITY, details: [{issue: MAX_CAPTURE_AMOUNT_EXCEEDED}]}}
  # Like all calls, it responds as with `Prefer: return=representation`. Without that header, PayPal returns 204.
  void:
    post: "/v2/payments/authorizations/{id}/void"
    does: cancel
    undoes: [authorize, reserve]
    object: authorization
    from: [CREATED, PARTIALLY_CAPTURED]
    to: VOIDED
    when_in:
      VOIDED: {status: 422, body: {name: UNPROCESSABLE_ENTITY, details: [{issue: PREVIOUSLY_VOIDED}]}}
    otherwise: {status: 422, body: {name: UNPROCESSABLE_ENTITY, details: [{issue: PREVIOUSLY_CAPTURED}]}}
  refund:
    post: "/v2/payments/captures/{id}/refund"
    does: refund
    undoes: [pay, capture, final_capture, capture_authorization]
    amount: amount.value
    currency: amount.currency_code
    object: capture
    from: [COMPLETED, PARTIALLY_REFUNDED]
    to: REFUNDED
    partly: PARTIALLY_REFUNDED
    creates: {refund: COMPLETED}
    answer: {status: 201}
    when_in:
      REFUNDED: {status: 422, body: {name: UNPROCESSABLE_ENTITY, details: [{issue: CAPTURE_FULLY_REFUNDED}]}}
    otherwise: {status: 422, body: {name: UNPROCESSABLE_ENTITY, details: [{issue: REFUND_AMOUNT_EXCEEDED}]}}
  read_order: {get: "/v2/checkout/orders/{id}", object: order}
  read_authorization: {get: "/v2/payments/authorizations/{id}", object: authorization}
  read_capture: {get: "/v2/payments/captures/{id}", object: capture}
  read_refund: {get: "/v2/payments/refunds/{id}", object: refund}
  # Only captures, and without the delay of up to three hours: https://developer.paypal.com/docs/api/transaction-search/v1.
  transactions:
    get: /v1/reporting/transactions
    lists:
      of: capture
      where: {transaction_id: id}
      since: start_date
      until: end_date
      ignore: [fields, page, page_size]
      item:
        transaction_info:
          transaction_id: "${id}"
          transaction_event_code: T0006
          transaction_status: S
          transaction_initiation_date: "${created}"
          transaction_amount: "${capture.amount}"
          invoice_id: "${capture.invoice_id}"
          custom_field: "${capture.custom_id}"
    returns: {transaction_details: "${objects}", total_items: "${count}", page: 1, total_pages: 1}
  # The two ways to verify a webhook. No fault forges one, so the first always succeeds.
  verify: {post: /v1/notifications/verify-webhook-signature, does: read, returns: {verification_status: SUCCESS}}
  certificate:
    get: "/v1/notifications/certs/*"
    returns: "${certificate}"
    answer: {headers: {Content-Type: application/x-pem-file}}

# The events: https://developer.paypal.com/api/rest/webhooks/event-names.
objects:
  order:
    id: "5O190127TN#######"
    assume: APPROVED # PayPal's JavaScript can create an order in the browser
    fields:
      id: "${id}"
      status: "${state}"
      create_time: "${created}"
      purchase_units:
        - amount: {value: "${amount}", currency_code: "${currency}"}
          payments: {authorizations: "${all.authorization}", captures: "${all.capture}", refunds: "${all.refund}"}
      links:
        - {rel: self, method: GET, href: "https://api-m.paypal.com/v2/checkout/orders/${id}"}
        - {rel: approve, method: GET, href: "https://www.paypal.com/checkoutnow?token=${id}"}
        - {rel: payer-action, method: GET, href: "https://www.paypal.com/checkoutnow?token=${id}"}
    states:
      # The description of Order.links says 6 hours in @paypal/paypal-server-sdk 2.5.0, and 3 in the older
      # specification. Assumption: the order then gets a 404. Unlike at PayPal, an approved order does not expire.
      CREATED: {then: EXPIRED, after: 6h}
      APPROVED:
        event: CHECKOUT.ORDER.APPROVED
        fields: {payer: {payer_id: QYR5Z8XDVJNXQ, email_address: buyer@example.com, name: {given_name: Ann, surname: Buyer}}}
      COMPLETED:
        fields: {payer: {payer_id: QYR5Z8XDVJNXQ, email_address: buyer@example.com, name: {given_name: Ann, surname: Buyer}}}
      EXPIRED: {gone: true}
    webhook:
      body: {resource_type: checkout-order}
  authorization:
    id: "0VF52814SE#######"
    assume: CREATED
    fields:
      id: "${id}"
      status: "${state}"
      create_time: "${created}"
      amount: {value: "${amount}", currency_code: "${currency}"}
      invoice_id: "${order.purchase_units.0.invoice_id}"
      custom_id: "${order.purchase_units.0.custom_id}"
      supplementary_data: {related_ids: {order_id: "${order.id}"}}
    states:
      CREATED: {event: PAYMENT.AUTHORIZATION.CREATED}
      PARTIALLY_CAPTURED: {}
      CAPTURED: {}
      VOIDED: {event: PAYMENT.AUTHORIZATION.VOIDED}
  capture:
    id: "3C679366HH#######"
    assume: COMPLETED
    fields:
      id: "${id}"
      status: "${state}"
      create_time: "${created}"
      amount: {value: "${amount}", currency_code: "${currency}"}
      invoice_id: "${order.purchase_units.0.invoice_id}"
      custom_id: "${order.purchase_units.0.custom_id}"
      supplementary_data: {related_ids: {order_id: "${order.id}", authorization_id: "${authorization.id}"}}
    states:
      COMPLETED: {event: PAYMENT.CAPTURE.COMPLETED}
      PARTIALLY_REFUNDED: {}
      REFUNDED: {}
  refund:
    id: "1JU08902RF#######"
    assume: COMPLETED
    fields:
      id: "${id}"
      status: "${state}"
      create_time: "${created}"
      amount: {value: "${amount}", currency_code: "${currency}"}
      links:
        - {rel: self, method: GET, href: "https://api-m.paypal.com/v2/payments/refunds/${id}"}
        - {rel: up, method: GET, href: "https://api-m.paypal.com/v2/payments/captures/${capture.id}"}
    states:
      COMPLETED: {event: PAYMENT.CAPTURE.REFUNDED}

# The signature, and the retries for three days: https://developer.paypal.com/api/rest/webhooks/rest.
# Assumption: the pauses are lostreply's default. PayPal retries up to 25 times.
webhooks:
  id: WH-
  body:
    id: "${event.id}"
    event_type: "${event.type}"
    event_version: "1.0"
    create_time: "${event.created}"
    resource_type: "${kind}"
    resource_version: "2.0"
    resource: "${object}"
  secret: ["*PAYPAL*WEBHOOK_ID*", "*WEBHOOK_ID*"]
  sign:
    algorithm: rsa-sha256
    text: "${event.id}-${now.unix}|${now}|${secret}|${crc32}"
    encoding: base64
    headers:
      PayPal-Transmission-Id: "${event.id}-${now.unix}"
      PayPal-Transmission-Time: "${now}"
      PayPal-Transmission-Sig: "${signature}"
      PayPal-Auth-Algo: SHA256withRSA
      PayPal-Cert-Url: https://api.paypal.com/v1/notifications/certs/CERT-360caa42
