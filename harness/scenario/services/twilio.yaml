# Twilio, https://www.twilio.com/docs/usage/api.
# It has no idempotency keys: a repeated request sends a second message.
host: ["*.twilio.com"]
calls:
  message:
    post: "/2010-04-01/Accounts/{account_sid}/Messages.json"
    id: SM
    says: [sends a text message, texted]
    answer:
      status: 201
      body: {sid: "${id}", status: queued, to: "${call.To}", from: "${call.From}", body: "${call.Body}", error_code: null}
  call:
    post: "/2010-04-01/Accounts/{account_sid}/Calls.json"
    id: CA
    says: [makes a call, called]
    answer: {status: 201, body: {sid: "${id}", status: queued, to: "${call.To}", from: "${call.From}"}}
  verification:
    post: "/v2/Services/{service_sid}/Verifications"
    id: VE
    answer: {status: 201, body: {sid: "${id}", status: pending, to: "${call.To}", channel: "${call.Channel}"}}
  verification_check:
    post: "/v2/Services/{service_sid}/VerificationCheck"
    id: VE
    answer: {body: {sid: "${id}", status: approved, valid: true, to: "${call.To}"}}
  read_message:
    get: "/2010-04-01/Accounts/{account_sid}/Messages/{id}.json"
    answer: {body: {sid: "${call.id}", status: delivered}}
