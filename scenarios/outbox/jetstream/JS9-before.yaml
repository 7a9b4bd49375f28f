scenario: JS9-before
title: the publisher exits just before it publishes; the broker has nothing, M1 stays unsent
system: outbox-jetstream
variant: crash-before-publish
ends: now
steps:
  - start: {program: broker}
  - run: {program: set-up}
  - run: {program: accept}
  - run: {program: publish, exit: 73, prints: ["LOCKED msg=M1", "CRASH before-publish"]}
  - run: {program: status}
expect:
  - check: {worker: publish, ended: {exit: 73}}
  - check: {fact: broker, row: {messages: 0}}
  - check: {fact: unsent, column: [M1]}
  - check: {fact: sent, of: failures, rows: []}
