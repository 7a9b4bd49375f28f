scenario: advanced
title: the encoding is started once, however long it takes
system: heartbeat-long-job
faults: {only: service-error, at: video}
steps:
  - start: {program: worker, as: [a, b]}
  - sql: {run: insert into jobs default values}
  - advance: {by: 1h}
expect:
  - check: {journal: video, count: {effects: 1}}
