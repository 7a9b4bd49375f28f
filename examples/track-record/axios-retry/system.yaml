system: axios-retry
title: axios-retry, which retries axios requests
needs: {commands: [node]}
install: {npm: {axios-retry: 4.5.0, axios: 1.7.9}}
variants:
  default-condition:
    env: {RETRY_CONDITION: isNetworkOrIdempotentRequestError} # the default
    fails: [{scenario: lost-reply, check: shop effects}]
services: {shop: {host: api.shop.example, calls: {order: {post: /orders}}}}
programs:
  order: {command: [node, order.js], env: {RETRY_CONDITION: isIdempotentRequestError}}
