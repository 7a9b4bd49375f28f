# https://django-oauth-toolkit.readthedocs.io/en/latest/settings.html#rotate-refresh-token
scenario: rotation
title: a refresh token that is used twice at once is replaced by one new token
system: oauth-toolkit
tags: [slow]
faults: transient
horizon: 1h
steps:
  - start: {program: web}
  - concurrently:
      - send:
          to: web
          post: /o/token/
          form: {grant_type: refresh_token, refresh_token: refresh-1, client_id: app}
          status: [200, 400]
      - send:
          to: web
          post: /o/token/
          form: {grant_type: refresh_token, refresh_token: refresh-1, client_id: app}
          status: [200, 400]
expect:
  - check: {title: one refresh token is valid, fact: valid, count: 1}
  - check: {title: the old one is revoked, never: "select * from valid where token = 'refresh-1'", of: valid}
  - check:
      title: each client that gets a token gets the valid one
      never: select status from attempts where status = 200 and reply ->> 'refresh_token' not in (select token from valid)
      of: select * from attempts where status = 200
