package diagnose

var newKeyPerAttempt = Mistake{
	Name: "new-key-per-attempt",
	Why:  "each attempt has its own key, so $service treats the retry as a new call",
	Fix: "build the key from an id that all attempts share. " +
		"If one id can have several such calls, add a sequence number",
	alsoFixes: []string{"check-then-act", "expired-lease", "no-deduplication", "no-checkpoint"},
	// A call succeeds, and is made again with another key.
	pattern: func(r *analysis) *Diagnosis {
		if !r.needsKey() || r.duplicate.first.Call.Key == "" {
			return nil
		}
		return r.withKey()
	},
	Page: Page{
		Summary: "A retry has a different idempotency key than the first attempt",
		Text: `
Suppose that your worker charges 49 EUR with an idempotency key, and the reply is lost. It retries with a new
key. Stripe treats that as a new charge, and the buyer pays 98 EUR. This happens with any key that contains a
fresh UUID, a timestamp or the attempt number.

Build the key from something that all attempts share, such as the order's id. That id must survive a rollback
and a duplicate request. It is not enough to generate a random key outside the retry loop, or to let the SDK
generate one: such a key is lost in a restart.

Distinct charges need distinct keys. A wallet can be topped up many times, so with only its id as the key, the
second top-up would never be charged. Add the top-up's sequence number.`,
		Case: "traps/retry-table",
		Broken: `
try: call("api.stripe.com", "/v1/charges", {"amount": 4900}, f"order-{id}")
…
for (id,) in db.execute("select order_id from later where run_at < now()").fetchall():
    call("api.stripe.com", "/v1/charges", {"amount": 4900}, f"order-{id}-retry")  # a new key`,
		Fixed: `
try: call("api.stripe.com", "/v1/charges", {"amount": 4900}, f"order-{id}")
…
for (id,) in db.execute("select order_id from later where run_at < now()").fetchall():
    call("api.stripe.com", "/v1/charges", {"amount": 4900}, f"order-{id}")`,
		Incident: `
WooCommerce charged buyers twice when they retried after a 500, because each attempt had its own key.
https://github.com/woocommerce/woocommerce-gateway-stripe/issues/2477`,
	},
}
