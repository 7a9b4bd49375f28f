package generated

// outbox saves a message with each order. A second program passes that on to a queue in Redis, and charges the order.
// Either the message is sent until the work is done, or it waits in a second list meanwhile.
var outbox = design{
	name: "outbox",
	ways: []way{{name: "resend"}, {name: "working-list"}},
	data: []datum{
		table("outbox", Result, "order_id int", "send_at timestamptz not null default now()"),
		{name: "outbox.send_at", worth: Note},
		other("jobs", Result),
		other("working", Result),
	},
	arguments: func(Program) []string {
		return list("./shop serve", "./shop work", "--job", "./shop job order ${n}")
	},
	bugs: []bug{
		{name: "pushed-before-commit", mistakes: list("publish-before-commit"), ways: withList},
		{name: "popped-before-work", mistakes: list("early-ack"), ways: withList},
		{name: "pushed-after-commit", mistakes: list("dual-write"), ways: withList},
		{name: "outbox-apart", mistakes: list("split-transaction")},
		{name: "accepted-before-saved", mistakes: list("early-ack")},
		{name: "never-requeued", mistakes: list("orphaned-job"), ways: withList},
		// The message is acknowledged as after a success, and so it is given up.
		{name: "failure-acknowledged", mistakes: list("swallowed-error", "no-retry"), ways: withList},
		{name: "books-each-message", mistakes: list("no-deduplication"), needs: "ledger"},
		// The message counts as sent before it is, in another system than the queue.
		{name: "deleted-before-push", mistakes: list("early-ack", "dual-write"), ways: withList},
	},
}

// withList is the way in which nothing sends a lost message again.
var withList = list("working-list")
