programme: create
stat: SENT
kind: htp
path: send
nth: 0
big: 99999999999999999999
accept: yes
lease: soon
tags: []
headers: {a: 5, b: yes, c: null, d: , e: [x], 7: x, f: 2026-01-01, g: 1.0}
facts:
  x: {database: 5, sql: "select 1"}
  y: {}
expected: {a: 1, b: 1.50, c: [null, true, x], d: 014, e: 2026-01-01, f: , g: on, <<: {}, h: 1, h: 2}
reply: hng
row: .inf
steps:
  - run: {}
  - kil: {}
  - run: {program: x}
    kill: {worker: x}
  - kill
  - {}
  - run: {programs: x}
  - kill: {worker: {}}
subject: {fact: x, journal: b, within: 3, until: x}
inner:
  program: x
  kind: zzz
  zzz: 1
  nth: "5"
  big: 0x1F
  accept: "true"
  lease: 0
  path: &anchor /x
  state: *anchor
  tags: [fast, slwo]
  reply: {status: ok}
  subject: {}
  inner: []
