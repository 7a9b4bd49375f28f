# Only Square's idempotency contract: https://developer.squareup.com/docs/build-basics/common-api-patterns/idempotency.
name: Square
host: ["connect.squareup*.com"]
# Assumption: keys never expire.
key:
  field: idempotency_key
  reused: 400
  reused_body: {errors: [{category: INVALID_REQUEST_ERROR, code: IDEMPOTENCY_KEY_REUSED}]}
