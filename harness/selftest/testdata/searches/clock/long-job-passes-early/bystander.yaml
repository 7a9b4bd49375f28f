scenario: bystander
title: a crash repeats only the job of the worker that has crashed
system: heartbeat-long-job
faults: {only: crash, at: video}
steps:
  - start: {program: worker, as: [a, b, c]}
  - sql: {run: insert into jobs default values; insert into jobs default values}
expect:
  - check: {fact: jobs, column: [true, true]}
  - check: {journal: video, count: {effects: {max: 3}}}
