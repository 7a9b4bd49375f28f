system: mysql
databases: {main: {server: mysql, schema: schema.sql}}
needs: {python: [pymysql]}
programs: {worker: {command: ["${python}", app.py]}}
facts: {balance: {sql: select cents from accounts}}
variants:
  fixed: {env: {VARIANT: fixed}}
