system: delay-ends-the-program
redis: {}
programs: {count: {command: [python3, app.py]}}
facts: {visits: {redis: [GET, visits]}}
variants:
  fixed: {env: {VARIANT: fixed}}
  retries: {env: {VARIANT: retries}}
  checks: {env: {VARIANT: checks}}
  no-wait: {env: {VARIANT: no-wait}}
