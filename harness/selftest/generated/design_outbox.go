package generated

// outbox commits a message with each order. A second program relays it to a Redis queue, and charges the order. The
// message is either resent until the work is done, or held in a processing list.
var outbox = design{
	name: "outbox",
	ways: []way{{name: "resend"}, {name: "working-list"}},
	data: []datum{
		table("outbox", "order_id int", "send_at timestamptz not null default now()"),
		other("jobs"),
		other("working"),
	},
	searches: func(Program) []search {
		return []search{
			oneOrder(chargeFaults, startWeb, startWorker, firstOrder),
			twoOrders("[second-worker, service-error, call-outage, permanent-error]", startWeb, startWorker, firstOrder, secondOrder),
		}
	},
	bugs: []bug{
		{name: "pushed-before-commit", ways: withList},
		{name: "popped-before-work", ways: withList},
		{name: "pushed-after-commit", ways: withList},
		{name: "outbox-apart"},
		{name: "accepted-before-saved"},
		{name: "never-requeued", ways: withList},
		// The message is acknowledged despite the failure, so it is never retried.
		{name: "failure-acknowledged", ways: withList},
		{name: "books-each-message", needs: "ledger"},
		// The outbox row is deleted before the message reaches the queue.
		{name: "deleted-before-push", ways: withList},
		// A failed lookup counts as "no such order", so the message is acknowledged.
		{name: "failed-lookup-drops-message"},
	},
}

// withList selects the implementation that never resends a lost message.
var withList = list("working-list")
