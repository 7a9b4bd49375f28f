system: empty-listing
needs: {python: [psycopg2]}
databases:
  main: {setup: [migrate]}
services:
  provider:
    host: api.notes.example
    calls:
      list: {get: /v1/notes, answer: {body: '{"notes": [{"id": "kickoff", "title": "Kickoff"}, {"id": "review", "title": "Review"}]}'}}
programs:
  migrate: {command: ["${python}", app.py, migrate]}
  worker: {command: ["${python}", app.py, worker]}
facts:
  notes: {sql: select id from notes order by id}
  syncs: {sql: select state from syncs}
variants:
  broken: {env: {VERSION: broken}}
  last-call: {env: {VERSION: broken, EARLIER_CALLS: "4"}}
  middle-call: {env: {VERSION: broken, EARLIER_CALLS: "1", LATER_CALLS: "1"}}
