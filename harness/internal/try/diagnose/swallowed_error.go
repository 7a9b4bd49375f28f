package diagnose

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/compare"
)

var swallowedError = Mistake{
	Name: "swallowed-error",
	Why:  "$subject returns an error, and the worker continues as if it had succeeded",
	Fix: "check its result. After an error, roll back and keep this step pending, so that it is retried " +
		"idempotently. After a permanent error, mark the $job as failed",
	LosesOrDuplicates: true,
	// An operation fails, and the same attempt then commits, acknowledges, or responds with a success.
	pattern: func(r *analysis) *Diagnosis {
		switch {
		case r.anomaly.Check == compare.Rejected:
			return matched().about(first(r.History.Operations, isRejected))
		case r.staysInTransaction():
			return matched().about(r.target)
		case r.reacts(continues) && r.acknowledgement() == nil:
			return matched(r.target, r.loss.evidence).about(r.target)
		}
		return nil
	},
	Page: Page{
		Summary: "A step fails, and the program continues as if it had succeeded",
		Text: `
Suppose that a customer pays 49 EUR, and your webhook handler fails to store the new plan. It logs the error
and responds with 200. Stripe never redelivers the event, and the customer stays on the free plan.

Propagate the error, so that the job is retried with the same idempotency key. Or store the step as pending,
and retry it. Roll back an open transaction first. Acknowledge only completed work: with Kafka, seek back to
the failed message's offset. After a batch request, check the response for failed messages, and resend those.
Better logging does not recover the work.`,
		Case: "incidents/webhook-swallows-error",
		Broken: `
try {
  await pool.query("update subscriptions set plan = 'pro', stripe_id = $2 where user_id = $1",
    [event.user, event.subscription]);
} catch (error) {
  console.error('could not upgrade:', error.message);
}
…
return 200;`,
		Fixed: `
try {
  await pool.query("update subscriptions set plan = 'pro', stripe_id = $2 where user_id = $1",
    [event.user, event.subscription]);
} catch (error) {
  console.error('could not upgrade:', error.message);
  return 500;
}
…
return 200;`,
		Incident: `
Unicon's webhook replied 200 after a database error, so a paying customer could stay on the free plan.
https://github.com/webrenew/unicon/issues/42`,
	},
}

// staysInTransaction reports whether the program committed a transaction in which a statement had failed.
func (r *analysis) staysInTransaction() bool {
	hasFailedQuery := r.gotError() && r.target.Kind == history.Query
	containsTarget := func(c *change) bool {
		return sessionOf(c.Operation) == sessionOf(r.target) && c.statements[0].ID < r.target.ID && c.ID > r.target.ID
	}
	return hasFailedQuery && r.anomaly.Call == nil && slices.ContainsFunc(r.changes, containsTarget)
}
