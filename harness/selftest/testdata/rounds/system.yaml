system: rounds
databases: {main: {}}
redis: {}
services:
  pay: {host: pay.example, calls: {charge: {post: /charges}}}
  rpc: {host: rpc.example, calls: {charge: {post: /Payments/Charge}}}
  smtp: {}
programs:
  rounds:
    command: [rounds, "${args.kind}", "${args.count}"]
    args: {kind: string, count: integer}
  api: {command: [rounds, serve, "0"], host: api.example, ready: {listens: true}}
facts:
  one: {sql: select 1}
