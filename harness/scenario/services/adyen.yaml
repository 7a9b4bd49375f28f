# Adyen's Checkout API, https://docs.adyen.com/api-explorer/Checkout/71/post/payments, without 3-D Secure and sessions.
name: Adyen
host: ["*.adyen.com", "*.adyenpayments.com"]
unit: minor
# https://docs.adyen.com/development-resources/api-idempotency. Assumptions: a key lasts 7 days (older editions of that
# page say 31), and a different request with the same key gets the first response.
key:
  header: Idempotency-Key
  expires: 168h
  reused: 200
  in_use: 409
  in_use_body: {status: 409, errorCode: "704", message: request already processed or in progress, errorType: validation}

calls:
  # https://docs.adyen.com/online-payments/capture. If your account always captures manually, override
  # `pay: {does: authorize, creates: {payment: Reserved}}`.
  reserve:
    post: "/*/payments"
    with: {additionalData.manualCapture: true}
    does: authorize
    amount: amount.value
    currency: amount.currency
    creates: {payment: Reserved}
    decline: {status: 200, creates: {payment: Refused}}
  # A refusal has the status 200: https://docs.adyen.com/development-resources/refusal-reasons.
  pay:
    post: "/*/payments"
    does: charge
    amount: amount.value
    currency: amount.currency
    creates: {payment: Paid}
    decline: {status: 200, creates: {payment: Refused}}
  # Each modification is only `received`. Its webhook has the outcome: https://docs.adyen.com/online-payments/modify-payments.
  # By default, a payment has one capture, of at most its amount:
  # https://docs.adyen.com/api-explorer/Checkout/71/post/payments/_paymentPspReference_/captures.
  # Assumption: a program that captures a Paid payment has an account with manual capture.
  capture:
    post: "/*/payments/{id}/captures"
    does: charge
    amount: amount.value
    currency: amount.currency
    object: payment
    from: [Reserved, Paid, Authorised]
    to: Captured
    partly: Captured
    creates: {modification: captured}
    answer: {status: 201}
    decline: {status: 201, creates: {modification: not_captured}}
    otherwise: {status: 201, creates: {modification: not_captured}}
  # A payment can be cancelled only before its capture, and refunded only after it:
  # https://docs.adyen.com/online-payments/reversal.
  cancel:
    post: "/*/payments/{id}/cancels"
    does: cancel
    undoes: [reserve, pay]
    object: payment
    from: [Reserved, Authorised]
    to: Cancelled
    creates: {modification: cancelled}
    answer: {status: 201}
    otherwise: {status: 201, creates: {modification: not_cancelled}}
  refund:
    post: "/*/payments/{id}/refunds"
    does: refund
    undoes: [pay, capture]
    amount: amount.value
    currency: amount.currency
    object: payment
    from: [Paid, Captured, Authorised]
    creates: {modification: refunded}
    answer: {status: 201}
    otherwise: {status: 201, creates: {modification: not_refunded}}
  methods: {post: "/*/paymentMethods", does: read, returns: {paymentMethods: [{type: scheme, name: Cards}]}}

# The events: https://docs.adyen.com/development-resources/webhooks/webhook-types.
objects:
  payment:
    id: "NC6HT9CRT#######"
    assume: Authorised
    fields:
      pspReference: "${id}"
      resultCode: Authorised
      merchantReference: "${call.reference}"
      amount: {value: "${amount}", currency: "${currency}"}
    states:
      Reserved: {event: AUTHORISATION, fields: {success: "true"}}
      Paid: {event: AUTHORISATION, fields: {success: "true"}} # captured automatically, which is the default
      Authorised: {} # it predates the run, and may be either
      Refused:
        event: AUTHORISATION
        fields: {resultCode: Refused, success: "false", refusalReason: Refused, refusalReasonCode: "2"}
      Captured: {}
      Cancelled: {}
  modification:
    id: "JDD6LKT8M#######"
    fields:
      pspReference: "${id}"
      paymentPspReference: "${payment.pspReference}"
      status: received
      amount: {value: "${amount}", currency: "${currency}"}
    states:
      captured: {event: CAPTURE, fields: {success: "true"}}
      not_captured: {event: CAPTURE, fields: {success: "false"}}
      cancelled: {event: CANCELLATION, fields: {success: "true"}}
      not_cancelled: {event: CANCELLATION, fields: {success: "false"}}
      refunded: {event: REFUND, fields: {success: "true"}}
      not_refunded: {event: REFUND, fields: {success: "false"}}

webhooks:
  body:
    live: "false"
    notificationItems:
      - NotificationRequestItem:
          pspReference: "${id}"
          originalReference: "${object.paymentPspReference}"
          merchantAccountCode: "${call.merchantAccount}"
          merchantReference: "${call.reference}"
          amount: "${object.amount}"
          eventCode: "${event.type}"
          eventDate: "${event.created}"
          success: "${object.success}"
          reason: "${object.refusalReason}"
          additionalData: {hmacSignature: "${signature}"}
  # https://docs.adyen.com/development-resources/webhooks/verify-hmac-signatures
  secret: ["*ADYEN*HMAC*", "*HMAC_KEY*"]
  sign:
    text: "${id}:${object.paymentPspReference}:${call.merchantAccount}:${call.reference}:${amount}:${currency}:${event.type}:${object.success}"
    key: hex
    encoding: base64
  # https://docs.adyen.com/development-resources/webhooks/troubleshoot#retry-queue. Adyen goes on for up to 30 days,
  # whereas the fake stops after 32 hours.
  retries: [9s, 18s, 27s, 2m, 5m, 10m, 15m, 30m, 1h, 2h, 4h, 8h, 8h, 8h]
