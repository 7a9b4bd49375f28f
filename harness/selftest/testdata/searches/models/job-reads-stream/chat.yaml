scenario: chat
title: the retry continues the job's stream, so the job does not run again
system: job-reads-stream
faults: client-disconnect
horizon: 5m
steps:
  - start: {program: web}
  - submit: {job: chat}
expect:
  - check:
      title: one request
      never: select * from requests where request > 1 or outcome is not 'acknowledged'
      of: select * from attempts where attempt = 2
