# Only GoCardless's idempotency contract: https://gocardless.com/blog/idempotency-keys. The real service answers a
# repeated key with a 409 that links to the first result. The fake returns that result directly, as its SDKs do.
# Assumption: keys never expire.
name: GoCardless
host: ["api*.gocardless.com"]
key: {header: Idempotency-Key, reused: 200}
