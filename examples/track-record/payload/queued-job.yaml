# https://github.com/payloadcms/payload/pull/17220: Payload 4.0.0-canary.15 fails, 4.0.0-canary.36 passes.
scenario: queued-job
title: whatever fails, a queued job is completed
system: payload
tags: [slow]
faults: transient
horizon: 3h
steps:
  - submit: {job: ship}
  - start: {program: worker}
expect:
  - check:
      title: the job is completed
      fact: jobs
      column: [true]
  - check: {journal: partner.ship, count: {effects: {min: 1}}}
