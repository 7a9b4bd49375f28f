# https://github.com/sindresorhus/got/issues/786: got 9.6.0 fails, 10.0.0 passes.
scenario: late-reply
title: an order whose reply is late is not sent again
system: got
tags: [lost-reply]
services: {shop.order: [{request: 1, answer: hang}]}
steps: [run: {program: order}]
expect: [check: {journal: shop, count: {effects: 1}}]
