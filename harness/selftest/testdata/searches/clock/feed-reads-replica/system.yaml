system: feed-reads-replica
install: {npm: {ioredis: 5.8.2, pg: 8.16.3}}
databases:
  main: {schema: schema.sql, replica: [replica]}
redis: {}
programs:
  web: {command: [node, app.js, web], ready: {port: 3000}}
  watcher: {command: [node, app.js, watch]}
facts:
  latest: {database: main, sql: "select progress from seen order by at desc limit 1"}
  seen: {database: main, sql: "select progress, at from seen order by at"}
variants:
  broken: {env: {VERSION: broken}}
