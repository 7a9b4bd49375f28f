# Web Push, RFC 8030. A message needs a TTL (section 5.2), and replaces an earlier one with the same Topic (section
# 5.4). Its ref is the subscription. To simulate a dead subscription, script a 404 (expired, section 7.3) or a 410:
#   webpush.push: [{ref: SUBSCRIPTION, accept: false, answer: {status: 410}}]
# Assumption: the device is offline. A real Topic replaces only a message that has not been delivered yet.
host:
  - fcm.googleapis.com
  - updates.push.services.mozilla.com
  - "*.push.apple.com"
  - "*.notify.windows.com"
calls:
  push:
    post: ["/{subscription}", "/*/{subscription}"]
    headers: [TTL]
    key: {header: Topic, reused: 201}
    ref: subscription
    does: send
    recipient: subscription
    says: [pushes a message, pushed]
    answer: {status: 201, headers: {Location: "/messages/${id}"}, body: ""}
