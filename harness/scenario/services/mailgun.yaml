# Mailgun, https://documentation.mailgun.com/docs/mailgun/api-reference. It has no idempotency keys.
host: [api.mailgun.net, api.eu.mailgun.net]

calls:
  # The response has the Message-Id in angle brackets, and events have it without them.
  mail:
    post: ["/v3/{domain}/messages", "/v3/{domain}/messages.mime"]
    does: send
    recipient: to
    says: [sends a mail, mailed]
    creates: {message: delivered}
    returns: {id: "<${message.id}>", message: Queued. Thank you.}

objects:
  message:
    id: "mailgun####"
    fields: {id: "${id}@${call.domain}"}
    states: {delivered: {event: delivered}}

# The signature is in the body, and covers only a timestamp and a token. Unlike other events, a delivery is not retried
# (https://documentation.mailgun.com/docs/mailgun/user-manual/webhooks/webhook-retries).
webhooks:
  sign: {text: "${now.unix}${event.id}"}
  secret: ["*MAILGUN*SIGNING*", "*MAILGUN*WEBHOOK*KEY", "*MAILGUN*SECRET", "*MAILGUN*KEY"]
  retries: []
  body:
    signature: {timestamp: "${now.unix.text}", token: "${event.id}", signature: "${signature}"}
    event-data:
      id: "${event.id}"
      event: "${event.type}"
      timestamp: "${event.created.unix}"
      recipient: "${call.to.list.0}"
      tags: "${call.o:tag.list}"
      user-variables: {}
      delivery-status: {code: 250, message: OK}
      message: {headers: {message-id: "${message.id}", from: "${call.from}", subject: "${call.subject}"}}
