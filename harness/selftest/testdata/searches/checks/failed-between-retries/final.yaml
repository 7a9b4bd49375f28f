scenario: final
title: a completed upload becomes ready, and one that has failed never comes back
system: failed-between-retries
faults: {since: uploaded}
horizon: 10m
steps:
  - start: {program: web}
  - start: {program: worker}
  - send: {to: web, put: /uploads/1, body: film}
  - mark: {as: uploaded}
  - send: {to: web, post: /uploads/1/complete}
expect:
  - check: {fact: versions, rows: [[1, ready]]}
  - check: {fact: files, rows: [[hls/1, hls of film], [raw/1, film]]}
  - check:
      title: failed is final
      never: select new from changes where name = 'versions' and old ->> 'status' = 'failed' and new ->> 'status' in ('processing', 'ready')
      of: select * from changes where name = 'versions'
