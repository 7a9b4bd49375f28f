# A server that lostreply has no store for runs as a sidecar.
system: sidecar
title: a publisher, with a fresh beanstalkd for each scenario
needs: {commands: [beanstalkd]}
programs:
  queue:
    sidecar: true
    host: queue.internal
    command: [beanstalkd]
  publish: {build: {go: ./examples/recipes/sidecar}, command: [sidecar, publish]}
  read: {build: {go: ./examples/recipes/sidecar}, command: [sidecar, read, "${scratch}/jobs"]}
