# A server that lostreply has no store for runs as a sidecar.
system: sidecar
title: a publisher, with a fresh NATS server for each scenario
needs: {commands: [/usr/sbin/nats-server]} # Debian: nats-server
programs:
  nats:
    sidecar: true
    host: queue.internal
    command: [/usr/sbin/nats-server, --jetstream, --store_dir, "${scratch}"]
    ready: {line: Server is ready}
  publish: {build: {go: ./examples/recipes/sidecar}, command: [sidecar, publish]}
  read: {build: {go: ./examples/recipes/sidecar}, command: [sidecar, read, "${scratch}/jobs"]}
