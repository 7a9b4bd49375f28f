system: rueidis
title: rueidislock, a distributed lock for Go, on Redis
redis: {}
services: {ledger: {host: api.ledger.example, calls: {open: {post: /open}, close: {post: /close}}}}
programs:
  report: {build: {go: ./report}, command: [report]}
