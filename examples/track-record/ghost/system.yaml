system: ghost
title: Ghost, a publishing platform
needs: {commands: [node, ../../../.cache/releases/ghost-6.65.0/node_modules/.bin/knex-migrator]} # from ../install
databases: {main: {server: mysql, setup: [setup]}}
services: {mailgun: {}}
ignore: [updates.ghost.org, explore.ghost.org]
programs:
  setup: {command: [node, setup.js]}
  server: {command: [node, server.js], ready: {line: Ghost booted}}
jobs:
  publish: {command: "node publish.js ${n}"}
facts:
  emails: {sql: select status from emails}
  published: {sql: select slug from posts where slug = 'issue-1' and status = 'published'}
variants:
  ghost-6.46.0:
    env: {RELEASE: 6.46.0}
    fails: [{scenario: newsletter, check: no newsletter stays submitting}]
  ghost-6.63.0:
    env: {RELEASE: 6.63.0}
    fails: [{scenario: newsletter, check: no newsletter stays pending}]
