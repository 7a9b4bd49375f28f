scenario: subscribe
title: a subscription that is cut is not acknowledged
system: job-reads-stream
faults: client-disconnect
horizon: 5m
steps:
  - start: {program: web}
  - submit: {job: subscribe}
expect:
  - check:
      title: acknowledged means whole
      never: select * from requests where outcome = 'acknowledged' and reply not like '%[DONE]%'
      of: select * from requests where reply not like '%[DONE]%'
