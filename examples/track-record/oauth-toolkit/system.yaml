system: oauth-toolkit
title: Django OAuth Toolkit, an OAuth 2 provider
needs: {commands: [../../../.cache/releases/django-oauth-toolkit-3.4.2/bin/gunicorn]} # from ../install
databases: {main: {setup: [setup]}}
programs:
  setup: {command: [./python, provider.py]}
  web: {command: [./python, -m, gunicorn, provider, --bind, "0.0.0.0:8000", --preload, --threads, "4"], ready: {port: 8000}}
facts:
  valid: {sql: select token from oauth2_provider_refreshtoken where revoked is null}
