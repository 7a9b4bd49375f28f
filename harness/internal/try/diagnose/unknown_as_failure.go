package diagnose

import (
	"cmp"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
)

var unknownAsFailure = Mistake{
	Name: "unknown-as-failure",
	Why:  "$subject succeeds, but the worker then treats the $job as failed",
	Fix: "while an outcome is unknown or a store is down, keep the $job open and respond with a 5xx. Ask $service " +
		"what has happened, and give the retry of completed work its original response",
	LosesOrDuplicates: true,
	// An operation succeeds, its reply is lost, and the program then records, undoes or responds with a failure.
	pattern: func(r *analysis) *Diagnosis {
		switch {
		case r.refusesInOutage() && r.lastAffecting() != nil:
			return matched(r.target).about(r.lastAffecting())
		case r.reacts(isRefused):
			return matched(
				r.loss.evidence,
			).about(cmp.Or(r.originalOf(r.loss.evidence), r.loss.done.firstWrite(), r.target))
		case r.anomaly.Shape == oracle.Refused && r.reacts(stops) && r.loss.done != nil && r.loss.missing == nil:
			done := r.loss.done.statement(r.anomaly.Table)
			return matched(done, r.target).about(done)
		case r.reacts(givesUp) && r.wasDone() && r.gotError() && r.anomaly.Topic != oracle.AboutParking:
			return matched(r.target, r.loss.evidence).about(r.target) // a parked job's state may well mean "unknown"
		}
		return nil
	},
	Page: Page{
		Summary: "A call succeeded, but its unknown outcome is treated as a failure",
		Text: `
Suppose that your worker charges 49 EUR, and the reply is lost. It tells the buyer that the card was declined,
but Stripe has taken the money. A timeout, a 500 or a rejected retry does not prove that the call had no
effect.

Keep the order open until you know the outcome. Retry the call with the same idempotency key. If that is
rejected or returns the same 500, query the service for the result. In your own API, respond with a 5xx while
the outcome is unknown, and return the original response to a retry of completed work. Don't refund just in
case: the order may still end up marked as paid, without the money.`,
		Case: "verdict/date-hides-a-text",
		Broken: `
try: ref, text = charge(id)["id"], "Thanks, we have your payment"
except Exception:
    ref, text = "None", "Your card was declined, please pay again"
…
db.execute("update orders set status = 'done', charge_id = %s where id = %s", [ref, id])`,
		Fixed: `
def charge(id, cents=4900):
    return post("https://api.stripe.com/v1/charges",
                {"amount": cents, "currency": "usd", "customer": "cus_a"}, f"order-{id}")
…
for id, status in db.execute("select id, status from orders where status <> 'done'").fetchall():
    try: ref, text = charge(id)["id"], "Thanks, we have your payment"
    except Exception:
        raise
    …
    db.execute("update orders set status = 'done', charge_id = %s where id = %s", [ref, id])`,
		Incident: `
FreeFrame lost the reply to a finished S3 upload, treated it as unfinished, and later deleted the file.
https://github.com/Techiebutler/freeframe/issues/252`,
	},
}

// refusesInOutage reports whether the retry of a partly executed request got a 4xx while the store was still down.
func (r *analysis) refusesInOutage() bool {
	refusal := last(r.History.Operations, func(op *history.Operation) bool { return op.Sending > 0 && !succeeded(op) })
	hasFailedQuery := r.gotError() && r.target.Kind == history.Query
	isRefusedLater := hasFailedQuery && refusal != nil && refusal.ID > r.target.ID
	if r.anomaly.Shape != oracle.Refused || !isRefusedLater {
		return false
	}
	hasOutage := slices.ContainsFunc(r.History.Steps, func(s history.Step) bool { return s.Kind == "outage" })
	isReplyOfStore := func(op *history.Operation) bool {
		return op.To == r.target.To && op.Replied() && history.IsServing(op, refusal)
	}
	return hasOutage && !r.History.Any(isReplyOfStore)
}
