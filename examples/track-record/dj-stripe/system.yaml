system: dj-stripe
title: dj-stripe, which keeps a copy of Stripe's objects in Django
needs: {commands: [curl, ../../../.cache/releases/dj-stripe-2.11.0/bin/gunicorn]} # from ../install
databases: {main: {setup: [setup]}}
services: {stripe: {}}
webhooks: localhost:8000/stripe/webhook/11111111-1111-1111-1111-111111111111/
programs:
  setup: {command: [./python, shop.py]}
  web:
    command: [./python, -m, gunicorn, shop, --bind, "0.0.0.0:8000", --preload, --threads, "4"]
    ready: {port: 8000}
    env: {STRIPE_WEBHOOK_SECRET: whsec_onlyfortests}
jobs:
  customer: {command: "curl -fsS https://api.stripe.com/v1/customers -u sk_test_x: -d email=ann${n}@example.com"}
facts:
  customers: {sql: select email from djstripe_customer}
  handled: {sql: select event from handled}
variants:
  dj-stripe-2.10.3:
    env: {RELEASE: 2.10.3}
    fails: [{scenario: deliveries, check: a duplicate gets no error}]
