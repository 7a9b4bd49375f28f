# Postmark, https://postmarkapp.com/developer/api/overview. It has no idempotency keys.
host: api.postmarkapp.com

calls:
  # https://postmarkapp.com/developer/api/email-api
  mail:
    post: [/email, /email/withTemplate, /email/withTemplate/]
    does: send
    recipient: To
    says: [sends a mail, mailed]
    creates: {message: Sent}
    returns: {To: "${call.To}", SubmittedAt: "${created}", MessageID: "${id}", ErrorCode: 0, Message: OK}
  # The real response has an item for each mail.
  batch:
    post: [/email/batch, /email/batchWithTemplates]
    does: send
    says: [sends a batch of mails, mailed]
    answer: {body: '[{"MessageID": "${id}", "ErrorCode": 0, "Message": "OK"}]'}
  # https://postmarkapp.com/developer/api/messages-api
  read: {get: "/messages/outbound/{id}/details", object: message}
  list:
    get: /messages/outbound
    lists: {of: message, where: {recipient: Recipients.0, tag: Tag, subject: Subject}, ignore: [count, offset]}
    returns: {TotalCount: "${count}", Messages: "${objects}"}

objects:
  message:
    id: "b7bc2f4a-e38e-4336-af7d-############"
    assume: Sent
    fields:
      MessageID: "${id}"
      Status: "${state}"
      ReceivedAt: "${created}"
      To: [{Email: "${call.To}", Name: ""}]
      Recipients: "${call.To.list}"
      Metadata: {}
    states: {Sent: {event: Delivery}}

# Webhooks have no signature, but their URL may have a password. A delivery is retried three times
# (https://postmarkapp.com/developer/webhooks/webhooks-overview). Postmark's other guides give only the longer schedule
# of bounces and inbound mail. Not modeled: a 403 ends the retries.
webhooks:
  retries: [1m, 5m, 15m]
  # https://postmarkapp.com/developer/webhooks/delivery-webhook
  body:
    RecordType: "${event.type}"
    ServerID: 1
    MessageStream: outbound
    MessageID: "${id}"
    Recipient: "${call.To}"
    Tag: "${call.Tag}"
    Metadata: "${message.Metadata}"
    DeliveredAt: "${event.created}"
    Details: smtp;250 OK
