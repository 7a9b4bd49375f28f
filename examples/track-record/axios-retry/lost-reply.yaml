# https://github.com/softonic/axios-retry/issues/66: axios-retry 4.5.0 fails, but not with isIdempotentRequestError.
scenario: lost-reply
title: an order whose reply is lost is not sent again
system: axios-retry
tags: [lost-reply]
services: {shop.order: [{request: 1, answer: reset}]}
steps: [run: {program: order}]
expect: [check: {journal: shop, count: {effects: 1}}]
