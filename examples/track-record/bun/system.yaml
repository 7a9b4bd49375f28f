system: bun
title: Bun, a JavaScript runtime
install: {npm: {"@oven/bun-linux-x64": 1.3.14}}
services: {shop: {host: api.shop.example, calls: {order: {post: /orders, ref: item}}}}
programs: {order: {command: ["${install}/node_modules/@oven/bun-linux-x64/bin/bun", order.js]}}
variants:
  bun-1.3.13:
    install: {npm: {"@oven/bun-linux-x64": 1.3.13}}
    fails: [{scenario: lost-reply, check: shop ref}]
