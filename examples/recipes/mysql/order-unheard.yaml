scenario: order-unheard
title: "negative control: the reply is lost, and Sequelize's retry inserts the order twice"
system: mysql
steps:
  - start: {program: order}
  - breakpoint: {worker: order, event: insert orders, phase: reply}
  - sever: {worker: order}
  - wait: {worker: order}
expect:
  - check: {exposes: the order is inserted twice, fact: orders, column: [ann, ann]}
