system: vendure-coupon
title: the checkout of Vendure, a commerce platform
needs: {commands: [node, curl]}
install: {npm: {"@vendure/core": 3.6.3, pg: 8.23.1}}
databases: {main: {setup: [setup]}}
programs:
  setup: {command: [node, setup.js], env: {VENDURE_DISABLE_TELEMETRY: "true"}}
  server: {command: [node, server.js], env: {VENDURE_DISABLE_TELEMETRY: "true"}, ready: {port: 3000}}
jobs:
  proceed: {command: "./mutate proceed ${n}"}
  pay: {after: proceed, command: "./mutate pay ${n}"}
facts:
  discounted: {sql: "select id from \"order\" where state = 'PaymentSettled' and \"subTotal\" < 4900"}
variants:
  vendure-3.6.1:
    install: {npm: {"@vendure/core": 3.6.1}}
    fails: [{scenario: coupon, check: discounted count}]
