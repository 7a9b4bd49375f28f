# https://github.com/go-sql-driver/mysql/issues/582: go-sql-driver/mysql 1.3.0 fails, 1.4.0 passes.
scenario: lost-reply
title: an order whose reply is lost is added only once
system: go-mysql
tags: [lost-reply]
steps:
  - start: {program: order}
  - breakpoint: {worker: order, event: insert orders, phase: reply}
  - sever: {worker: order}
  - wait: {worker: order}
expect: [check: {fact: orders, column: [7]}]
