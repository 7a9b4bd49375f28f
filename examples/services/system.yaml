# The built-in fakes, called through each service's own SDK.
system: services
services: {anthropic: {}, oauth: {}, openai: {}, sendgrid: {}, slack: {}, stripe: {}, twilio: {}, webpush: {}}
programs:
  stripe-node:
    needs: {commands: [node]}
    install: {npm: {stripe: 23.4.0}}
    command: [node, stripe.js]
  stripe-python:
    needs: {python: [stripe]} # Debian: python3-stripe
    command: ["${python}", stripe_sdk.py]
  messages:
    needs: {commands: [node]}
    install: {npm: {"@sendgrid/mail": 8.1.6, "@slack/web-api": 8.8.0, twilio: 6.3.1, web-push: 4.0.0}}
    command: [node, messages.js]
  models:
    needs: {commands: [node]}
    install: {npm: {openai: 7.79.0, "@anthropic-ai/sdk": 1.25.0}}
    command: [node, models.js]
