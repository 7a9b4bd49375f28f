scenario: think
title: without a fault, a stream may pause
system: job-reads-stream
steps:
  - start: {program: web}
  - submit: {job: think}
expect:
  - check: {title: one attempt, never: "select * from attempts where attempt > 1", of: attempts}
