# Twilio, https://www.twilio.com/docs/usage/api.
# It has no idempotency keys: a repeated request sends a second message.
host: ["*.twilio.com"]

calls:
  # Sending, reading and listing: https://www.twilio.com/docs/messaging/api/message-resource.
  message:
    post: "/2010-04-01/Accounts/{account_sid}/Messages.json"
    does: send
    recipient: To
    says: [sends a text message, texted]
    creates: {message: queued}
    answer: {status: 201}
  read_message: {get: "/2010-04-01/Accounts/{account_sid}/Messages/{id}.json", object: message}
  list_messages:
    get: "/2010-04-01/Accounts/{account_sid}/Messages.json"
    lists: {of: message, where: {To: to, From: from}, since: "DateSent>", until: "DateSent<", ignore: [PageSize]}
    returns: {messages: "${objects}", page: 0, page_size: 50, next_page_uri: null, previous_page_uri: null}
  call:
    post: "/2010-04-01/Accounts/{account_sid}/Calls.json"
    id: CA
    does: send
    recipient: To
    says: [makes a call, called]
    answer: {status: 201, body: {sid: "${id}", status: queued, to: "${call.To}", from: "${call.From}"}}
  verification:
    post: "/v2/Services/{service_sid}/Verifications"
    id: VE
    does: send
    recipient: To
    answer: {status: 201, body: {sid: "${id}", status: pending, to: "${call.To}", channel: "${call.Channel}"}}
  verification_check:
    post: "/v2/Services/{service_sid}/VerificationCheck"
    id: VE
    answer: {body: {sid: "${id}", status: approved, valid: true, to: "${call.To}"}}

objects:
  # The first state has no callback:
  # https://www.twilio.com/docs/messaging/guides/outbound-message-status-in-status-callbacks.
  message:
    id: SM
    assume: delivered
    fields:
      sid: "${id}"
      account_sid: "${call.account_sid}"
      status: "${state}"
      direction: outbound-api
      to: "${call.To.text}"
      from: "${call.From.text}"
      body: "${call.Body.text}"
      date_created: "${created.rfc2822}"
      date_updated: "${updated.rfc2822}"
      date_sent: null
      error_code: null
    states:
      queued: {then: sent}
      sent: {event: message.sent, then: delivered}
      delivered: {event: message.delivered, fields: {date_sent: "${created.rfc2822}"}}

webhooks:
  url: "${call.StatusCallback}"
  form: true
  body:
    AccountSid: "${call.account_sid}"
    ApiVersion: "2010-04-01"
    MessageSid: "${id}"
    MessageStatus: "${state}"
    SmsSid: "${id}"
    SmsStatus: "${state}"
    To: "${call.To}"
    From: "${call.From}"
  # By default, Twilio retries only a failed connection, once and within 15 seconds:
  # https://www.twilio.com/docs/usage/webhooks/webhooks-connection-overrides. Assumption: that retry fails too.
  # Overrides in the URL, such as #rp=all, are ignored.
  retries: []
  # https://www.twilio.com/docs/usage/security#validating-requests
  secret: ["*TWILIO*AUTH*TOKEN*", "*TWILIO*TOKEN*"]
  sign: {algorithm: hmac-sha1, encoding: base64, text: "${url}${form}", headers: {X-Twilio-Signature: "${signature}"}}
