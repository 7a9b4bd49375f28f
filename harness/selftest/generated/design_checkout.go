package generated

// checkout redirects the buyer to the provider's payment page, and learns of the payment from a webhook.
var checkout = design{
	name: "checkout",
	ways: []way{
		{name: "page-and-webhook"},
		{name: "webhook-only"},
		{name: "order-on-payment", hasNoUniqueRef: true},
	},
	data: []datum{ofOrder("payment_page text")},
	searches: func(p Program) []search {
		faults := "transient, declined-payment, buyer-never-returns, late-payment"
		if p.Provider == Stripe { // see onlyStripe
			faults += ", second-card"
		}
		return []search{
			oneOrder("["+faults+"]", startWeb, firstOrder),
			twoOrders("race", startWeb, bothOrders),
		}
	},
	bugs: []bug{
		{name: "page-believes-url", ways: pageFulfils},
		{name: "webhook-error-ignored", ways: list("webhook-only")},
		{name: "session-not-locked", ways: list("order-on-payment")},
		{name: "late-decline-wins", ways: savesFirst, providers: onlyStripe},
		{name: "books-each-event", ways: list("webhook-only"), needs: "ledger"},
		{name: "webhook-answered-first", ways: list("webhook-only")},
		{name: "no-webhook", ways: pageFulfils},
		{name: "decline-is-final", ways: savesFirst, providers: onlyStripe},
		{name: "each-event-is-paid"},
		{name: "old-payment-cancels", ways: savesFirst, providers: onlyMollie},
		// A failed lookup counts as "no such order", so the webhook is acknowledged.
		{name: "failed-lookup-drops-event", ways: list("webhook-only")},
	},
}

// pageFulfils lists the implementations whose success page also records the payment. savesFirst lists those that create
// the order before the buyer pays.
var (
	pageFulfils = list("page-and-webhook", "order-on-payment")
	savesFirst  = list("page-and-webhook", "webhook-only")
)

// Only Stripe reports a declined card while the buyer can still pay, and only Mollie's payments expire within a run.
var onlyStripe, onlyMollie = []Provider{Stripe}, []Provider{Mollie}
