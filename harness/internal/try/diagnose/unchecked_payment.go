package diagnose

import (
	"cmp"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
)

var uncheckedPayment = Mistake{
	Name: "unchecked-payment",
	Why:  "the payment at $service ends one way, and the worker leaves the $job as if it had ended the other",
	Fix: "let the payment's status at $service decide, also from its webhook. Fulfill the $job once that is paid, " +
		"and not before. Give it up only when the payment has expired or is cancelled: a buyer can try another card",
	// A payment is declined and the result is kept, or a buyer pays and the result is withheld.
	pattern: func(r *analysis) *Diagnosis {
		isPaid := func(op *history.Operation) bool { return op.Call != nil && op.Call.ByBuyer && op.Call.Accepted }
		isDeclined := func(op *history.Operation) bool { return op.Call != nil && op.Call.Declined }
		payment := cmp.Or(last(r.History.Operations, isPaid), first(r.History.Operations, isDeclined))
		if payment == nil {
			return nil
		}
		isGranted := payment.Call.Declined && r.anomaly.Shape == oracle.Unpaid && !r.mayBeDeliberate(payment)
		hasLateWebhooks := r.RunKind == oracle.AnyOrder && r.target == nil && !r.hasOtherOrder()
		isLate := r.RunKind == oracle.LatePayment || r.RunKind == oracle.SecondCard || hasLateWebhooks
		isWithheld := payment.Call.Accepted && (isLate || r.target == payment) && r.anomaly.Kind != oracle.Twice
		if !isGranted && !isWithheld {
			return nil
		}
		return matched(r.lastAffecting()).about(payment)
	},
	Page: Page{
		Summary: "An order's state does not reflect the real outcome of its payment",
		Text: `
Suppose that your shop sells a licence for 49 EUR, and grants it on the success page. A buyer opens that page
without paying, and gets the licence. The same happens if you grant it before the charge, or overlook a
declined card.

Fetch the payment from the provider, and continue only if its status is paid: a decline may come with a 200.
Don't rely on the success page alone, because a buyer can pay and close the tab. Do the same work for the
payment's webhook, under a lock, so that it is done once. An order can have several payments, so the expiry
of one must not cancel it.`,
		Case: "services/success-page-believes-its-url",
		Broken: `
def success(id):
    session = stripe("checkout/sessions/" + id)
    fulfill(session)`,
		Fixed: `
def success(id):
    session = stripe("checkout/sessions/" + id)
    if session["payment_status"] == "paid":
        fulfill(session)`,
		Incident: `
In Shopaholic's Omnipay plugin, opening the success URL marked an order as paid without a payment.
https://github.com/oc-shopaholic/oc-omnipay-shopaholic-plugin/issues/24`,
	},
}

// mayBeDeliberate reports whether a result that may be valid without a payment is not known to ignore one: the declined
// call may be no charge, or the program has reacted to it before it saved the result.
func (r *analysis) mayBeDeliberate(declined *history.Operation) bool {
	result := r.lastAffecting()
	hasReacted := result != nil && result.ID > declined.ID &&
		slices.ContainsFunc(slices.Concat(r.changes, r.logs), func(c *change) bool {
			return c.ID > declined.ID && !r.isExpected(c) && !c.affects(r.anomaly)
		})
	isCharge := declined.Call.ByBuyer || slices.ContainsFunc(r.Known.Charging, declined.Has)
	return r.anomaly.IsQuestion() && (hasReacted || !isCharge)
}
