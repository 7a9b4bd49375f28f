package diagnose

var noIdempotencyKey = Mistake{
	Name: "no-idempotency-key",
	Why:  "the call has no idempotency key$keyPlace, so $service can't detect the duplicate",
	Fix: "send an idempotency key$keyPlace, built from an id that all attempts share. If one id can have several such " +
		"calls, add a sequence number. Where keys are not supported, look up the first attempt before you retry",
	alsoFixes: []string{"check-then-act", "expired-lease", "no-deduplication", "no-checkpoint"},
	// A call without a key succeeds, and is made again.
	pattern: func(r *analysis) *Diagnosis {
		if !r.needsKey() || r.duplicate.first.Call.Key != "" {
			return nil
		}
		return r.withKey()
	},
	Page: Page{
		Summary: "A call is retried, and the service can't detect the duplicate",
		Text: `
Suppose that your worker charges 49 EUR, and crashes before it marks the order as paid. After the restart, the
order is still due, so the worker charges again. Stripe can't detect the duplicate, and the buyer pays 98 EUR.
A lost reply or a rollback has the same effect.

Send an idempotency key built from the order's id. If the service supports none, record each attempt before
you make it, and look up its outcome before you retry. Don't just mark the order as paid first: a crash then
leaves a paid order without a charge.

Distinct charges need distinct keys. A wallet can be topped up many times, so with only its id as the key, the
second top-up would never be charged. Add the top-up's sequence number.`,
		Case: "traps/state-file",
		Broken: `
call("api.stripe.com", "/v1/charges", {"amount": 4900})
…
db.execute("update orders set status = 'paid' where id = %s", [id])`,
		Fixed: `
call("api.stripe.com", "/v1/charges", {"amount": 4900}, f"order-{id}")
…
db.execute("update orders set status = 'paid' where id = %s", [id])`,
		Incident: `
Akash Console charged customers two or three times when they retried a slow payment that had no key.
https://github.com/akash-network/console/pull/3449`,
	},
}
