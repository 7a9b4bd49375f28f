package generated

// worker polls a table and charges each order, which it claims with either a lease or a row lock.
var worker = design{
	name: "worker",
	ways: []way{{name: "lease"}, {name: "row-lock"}},
	searches: func(p Program) []search {
		start := startWorker
		if p.Serves() {
			start = startWeb
		}
		return []search{
			oneOrder(chargeFaults, start, firstOrder),
			// Only call-outage outlasts the surrounding "retries", so that the second order overtakes the first.
			twoOrders("[second-worker, service-error, call-outage, permanent-error]", start, firstOrder, secondOrder),
		}
	},
	bugs: []bug{
		{name: "lease-never-expires", ways: list("lease")},
		// The write has no fence, so a worker that has lost its lease books the payment again.
		{name: "lease-not-checked", ways: list("lease"), needs: "ledger"},
		{name: "refusal-blocks-all", ways: list("row-lock")},
		{name: "remembers-highest-id", ways: list("row-lock")},
		// The job counts as done too early, and nothing shows that the charge is pending.
		{name: "paid-before-charge", ways: list("lease")},
	},
}
