system: rival-counts-its-attempts
databases:
  main: {schema: ../schema.sql}
programs:
  web: {command: [node, web.js], folder: .., ready: {listens: true}, host: web}
  client: {command: [curl, -s, -X, POST, "http://web:3000/pay"], resends: 3}
facts:
  ledger: {sql: select cents from ledger}
