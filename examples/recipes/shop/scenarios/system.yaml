system: shop
needs: {commands: [node_modules/.bin/tsx]} # `npm install` has been run
databases: {main: {setup: [migrate]}}
services: {stripe: {}, smtp: {}}
programs:
  migrate: {command: [npm, run, migrate], folder: ..}
  worker: {command: [npm, run, worker], folder: ..}
facts: {orders: {sql: "select status, attempts from orders"}}
