package diagnose

import "lostreply/harness/internal/oracle"

var blindRetry = Mistake{
	Name: "blind-retry",
	Why:  "$subject succeeds, but the worker has no record of that, and repeats the work",
	Fix: "store the $job's id with the change, and look it up at $service before each retry. If you can't, commit " +
		"the outcome as unknown before the attempt, and park the $job for review if it stays so",
	alsoFixes: []string{"expired-lease", "check-then-act"},
	// A call or a commit succeeds, its reply is lost, and it is made again, here or at another service.
	pattern: func(r *analysis) *Diagnosis {
		if r.anomaly.Shape == oracle.Elsewhere && r.gotError() && r.wasDone() {
			isAtOtherService := func(c *change) bool { return c.ID > r.target.ID && c.Has(r.anomaly.Expectation.Group) }
			return matched(first(r.changes, isAtOtherService).firstWrite()).about(r.target)
		}
		if !r.isBlind() {
			return nil
		}
		return matched(r.pair()...).about(r.original())
	},
	Page: Page{
		Summary: "An operation is retried although it may have succeeded",
		Text: `
Suppose that your worker charges 49 EUR at Stripe, and the reply is lost. It fails over to Adyen, and the
buyer pays twice. Retrying a commit whose reply was lost has the same effect.

Retry at the same service with the same idempotency key, and fail over only after a definite rejection. If
there is no key, or it has expired, first look up the order's id at the service. In a database, store a unique
id with the change, and skip known ids. A longer backoff does not help.

If a service supports no keys, as with email or SMS, commit the outcome as unknown before the call, and the
real one after it. If it stays unknown, query the service, or park the job for review. Don't mark the call as
done first. A crash then loses it, which is acceptable only with the role at-most-once.`,
		Case: "traps/failover",
		Broken: `
try: call("api.stripe.com", "/v1/charges", {"amount": 4900}, f"order-{id}")
except OSError:  # Stripe seems down: use the second provider
    call("checkout.adyen.example", "/payments", {"amount": 4900}, f"order-{id}")`,
		Fixed: `
try: call("api.stripe.com", "/v1/charges", {"amount": 4900}, f"order-{id}")
except OSError: continue  # Stripe may have charged: the next round asks again, with the same key`,
		Incident: `
In elizaOS, a refund of credits was retried after any database error, so it could be made twice.
https://github.com/elizaOS/eliza/issues/10846`,
	},
}

// isBlind reports whether the program retried a call or a commit without knowing the first attempt's outcome.
func (r *analysis) isBlind() bool {
	switch {
	case !r.isSequential():
		return false
	case r.duplicate.second.Call != nil:
		// If the keys differ, the program either considers it different work, or needs a stable key.
		return r.wasInFlight() && r.duplicate.first.Call.Key == r.duplicate.second.Call.Key
	}
	isOnlyChange := r.target == r.duplicate.first.Operation && len(r.remaining()) == 0 && r.duplicate.resent == nil
	return isOnlyChange && !r.wasHeld() || r.retriesCommit()
}
