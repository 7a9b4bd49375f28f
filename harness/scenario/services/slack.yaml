# Slack, https://docs.slack.dev/reference/methods/chat.postMessage and its incoming webhooks. It has no
# idempotency keys. The id of a message is its ts.
host: [slack.com, www.slack.com, hooks.slack.com]
calls:
  message:
    post: /api/chat.postMessage
    id: "1700000000.00000"
    does: send
    recipient: channel
    says: [posts a message, posted]
    answer: {body: {ok: true, ts: "${id}"}}
  update: {post: /api/chat.update, answer: {body: {ok: true}}}
  webhook:
    post: ["/services/*", "/workflows/*", "/triggers/*"]
    does: send
    says: [posts a message, posted]
    answer: {headers: {Content-Type: text/html}, body: ok}
  other: {post: "/api/*", answer: {body: {ok: true}}}
  read: {get: "/api/*", answer: {body: {ok: true}}}

