# Everything a sample can hold.
program: create
kind: http
state: "5"
path: /send
nth: 3
big: -9007199254740993
accept: true
lease: 3001ms
tags: [fast, slow]
headers: {y: "", z: 'no'}
facts: {z: {sql: "select 1"}, a: {sql: "select 2\n"}}
row: null
reply: hang
steps:
  - kill: {worker: a}
  - run:
      program: työ
subject: {fact: f, within: 1m30s, note: n}
inner:
  program: b
  reply: {status: 200}
