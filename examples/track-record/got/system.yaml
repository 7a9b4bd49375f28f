system: got
title: got, an HTTP client for Node.js
needs: {commands: [node]}
install: {npm: {got: 10.0.0}}
variants:
  got-9.6.0:
    install: {npm: {got: 9.6.0}}
    fails:
      - {scenario: lost-reply, check: shop effects}
      - {scenario: late-reply, check: shop effects}
services: {shop: {host: api.shop.example, calls: {order: {post: /orders}}}}
programs: {order: {command: [node, order.js]}}
