# https://github.com/oven-sh/bun/issues/28706: Bun 1.3.13 fails, 1.3.14 passes.
scenario: lost-reply
title: an order whose reply is lost is not sent again, even if the connection had been used before
system: bun
tags: [lost-reply]
services: {shop.order: [{request: 2, answer: reset}]}
steps: [run: {program: order}]
expect: [check: {journal: shop, field: ref, column: ["1", "2"]}]
