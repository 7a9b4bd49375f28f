system: better-auth
title: Better Auth, an authentication library for Node.js
needs: {commands: [node, curl]}
install: {npm: {better-auth: 1.6.17, pg: 8.23.1}}
databases: {main: {setup: [setup]}}
programs:
  setup: {command: [node, server.js, setup]}
  server: {command: [node, server.js], ready: {port: 3000}}
jobs:
  redeem:
    command: |
      curl -fsS localhost:3000/api/auth/one-time-token/verify --json '{"token": "token-${n}"}'
variants:
  better-auth-1.6.16:
    install: {npm: {better-auth: 1.6.16}}
    fails: [{scenario: one-time-token, check: at most one gets the session}]
