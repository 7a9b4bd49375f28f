# Mollie's Payments API, https://docs.mollie.com/reference/payments-api. The HTTP statuses are from
# https://github.com/mollie/openapi. Assumptions: the texts of the errors, and 422 for each wrong state.
name: Mollie
host: [api.mollie.com, www.mollie.com]
unit: major
# https://docs.mollie.com/reference/api-idempotency. Unlike the fake, Mollie ignores the key of a PATCH or a DELETE.
key: {header: Idempotency-Key, reused: 400, in_use: 409, expires: 1h}
# https://docs.mollie.com/reference/handling-errors
missing: {body: {status: 404, title: Not Found, detail: No entity exists with this token.}}

calls:
  # A recurring payment needs no buyer: https://docs.mollie.com/docs/recurring-payments. Assumption: it ends at once.
  charge:
    post: [/v2/payments, "/v2/customers/{customerId}/payments"]
    with: {sequenceType: recurring}
    does: charge
    amount: amount.value
    currency: amount.currency
    creates: {payment: paid}
    answer: {status: 201}
    decline: {status: 201, creates: {payment: failed}}
  # https://docs.mollie.com/reference/create-payment
  payment:
    post: [/v2/payments, "/v2/customers/{customerId}/payments"]
    does: offer
    amount: amount.value
    currency: amount.currency
    creates: {payment: open}
    answer: {status: 201}
  # https://docs.mollie.com/docs/place-a-hold-for-a-payment
  hold:
    get: "/checkout/{id}"
    with: {captureMode: manual}
    buyer: {redirect: "${payment.redirectUrl}"}
    does: authorize
    object: payment
    from: open
    to: authorized
  buy:
    get: "/checkout/{id}"
    buyer: {redirect: "${payment.redirectUrl}"}
    does: charge
    object: payment
    from: open
    to: paid
  # https://docs.mollie.com/reference/create-capture. Assumption: it ends at once, whereas a real one is first pending.
  capture:
    post: "/v2/payments/{id}/captures"
    does: charge
    amount: amount.value
    object: payment
    from: authorized
    to: paid
    creates: {capture: succeeded}
    answer: {status: 201}
    decline: {status: 201, creates: {capture: failed}}
    otherwise: {status: 422, body: {status: 422, title: Unprocessable Entity, detail: The payment cannot be captured.}}
  # https://docs.mollie.com/reference/cancel-payment. Assumption: the payment method allows it in both states.
  cancel:
    delete: "/v2/payments/{id}"
    does: cancel
    undoes: [payment, hold]
    object: payment
    from: [open, authorized]
    to: canceled
    otherwise: {status: 422, body: {status: 422, title: Unprocessable Entity, detail: The payment cannot be canceled.}}
  # A refunded payment stays paid: https://docs.mollie.com/reference/create-refund. Not modeled: for an hour, Mollie
  # refuses another refund of the same amount with 409. A later retry would still refund twice.
  refund:
    post: "/v2/payments/{id}/refunds"
    does: refund
    undoes: [charge, buy, capture]
    amount: amount.value
    currency: amount.currency
    object: payment
    from: paid
    creates: {refund: pending}
    answer: {status: 201}
    otherwise: {status: 422, body: {status: 422, title: Unprocessable Entity, detail: The amount cannot be refunded.}}
  update: {patch: "/v2/payments/{id}", object: payment, updates: true}
  read: {get: "/v2/payments/{id}", object: payment}
  # https://docs.mollie.com/reference/pagination
  list:
    get: [/v2/payments, "/v2/customers/{customerId}/payments"]
    lists: {of: payment, where: {customerId: customerId}, ignore: [limit, testmode, profileId]}
    returns: {count: "${count}", _embedded: {payments: "${objects}"}, _links: {previous: null, next: null}}
  read_refund: {get: "/v2/payments/{paymentId}/refunds/{id}", object: refund}
  refunds:
    get: "/v2/payments/{id}/refunds"
    object: payment
    lists: {of: refund, ignore: [limit, testmode]}
    returns: {count: "${count}", _embedded: {refunds: "${objects}"}, _links: {previous: null, next: null}}
  customer: {post: /v2/customers, creates: {customer: active}, answer: {status: 201}}
  read_customer: {get: "/v2/customers/{id}", object: customer}

objects:
  # The states, which of them call the webhook, and the expiry for iDEAL: https://docs.mollie.com/docs/status-change.
  payment:
    id: tr_
    assume: paid
    fields:
      resource: payment
      id: "${id}"
      mode: test
      status: "${state}"
      createdAt: "${created}"
      customerId: "${call.customerId}"
      amount: {value: "${amount}", currency: "${currency}"}
      _links: {self: {href: "https://api.mollie.com/v2/payments/${id}", type: application/hal+json}}
    states:
      open:
        then: expired
        after: 15m
        fields:
          isCancelable: true
          expiresAt: "${expires}"
          _links: {checkout: {href: "https://www.mollie.com/checkout/${id}", type: text/html}}
      authorized: {event: payment.authorized, fields: {isCancelable: true, authorizedAt: "${updated}"}}
      paid:
        event: payment.paid
        fields:
          paidAt: "${updated}"
          amountRefunded: {value: "${refunded}", currency: "${currency}"}
          amountRemaining: {value: "${remaining}", currency: "${currency}"}
      failed: {event: payment.failed, fields: {failedAt: "${updated}", details: {failureReason: card_declined}}}
      canceled: {event: payment.canceled, fields: {canceledAt: "${updated}"}}
      expired: {event: payment.expired, fields: {expiredAt: "${updated}"}}
  capture:
    id: cpt_
    fields:
      resource: capture
      id: "${id}"
      status: "${state}"
      paymentId: "${payment.id}"
      amount: {value: "${amount}", currency: "${currency}"}
      _links: {}
    states: {succeeded: {}, failed: {}}
  # A refund calls the webhook of its payment: https://docs.mollie.com/reference/webhooks.
  # Assumption: it ends at once, without the state processing and its webhook.
  refund:
    id: re_
    assume: refunded
    fields:
      resource: refund
      id: "${id}"
      status: "${state}"
      createdAt: "${created}"
      paymentId: "${payment.id}"
      amount: {value: "${amount}", currency: "${currency}"}
      _links: {}
    states: {pending: {then: refunded}, refunded: {event: refund.refunded}}
  customer:
    id: cst_
    assume: active
    fields: {resource: customer, id: "${id}", createdAt: "${created}", _links: {}}
    states: {active: {}}

# A webhook has only the payment's id, and no signature: the program fetches the payment. There are ten attempts in
# 26 hours (https://docs.mollie.com/reference/webhooks).
webhooks:
  url: "${payment.webhookUrl}"
  form: true
  body: {id: "${payment.id}"}
  retries: [1m, 2m, 4m, 8m, 16m, 29m, 1h, 2h, 22h]
