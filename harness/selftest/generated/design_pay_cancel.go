package generated

// payCancel reserves stock for an order. Then either `pay` charges for it, or `cancel` releases it.
var payCancel = design{
	name: "pay-cancel",
	ways: []way{{name: "conditional-update"}, {name: "locked-read"}},
	data: []datum{table("products", "stock int")},
	sql:  "insert into products (stock) values (8);",
	searches: func(Program) []search {
		const (
			ordered   = "mark: {as: ordered}"
			pay       = "send: {to: web, post: /pay, form: {ref: order-1}, status: [200, 409]}"
			paySecond = "send: {to: web, post: /pay, form: {ref: order-2}}"
			cancel    = "send: {to: web, post: /cancel, form: {ref: order-1}, status: [200, 409]}"
		)
		return []search{
			oneOrder(chargeFaults, startWeb, firstOrder, pay),
			twoOrders("[race, service-error, call-outage, permanent-error]",
				startWeb, bothOrders, "concurrently: [{"+pay+"}, {"+paySecond+"}]"),
			{
				Name: "cancel", Title: "whatever fails, a cancellation returns its item once",
				Faults: "{since: ordered}",
				Steps:  list(startWeb, firstOrder, ordered, cancel),
			},
			{
				Name: "pay-or-cancel", Title: "an order is paid or cancelled, but not both",
				Faults: "{only: race, since: ordered}",
				Steps:  list(startWeb, firstOrder, ordered, "concurrently: [{"+pay+"}, {"+cancel+"}]"),
			},
		}
	},
	bugs: []bug{
		{name: "cancel-not-locked"},
		{name: "stock-read-first"},
		{name: "stock-apart"},
		{name: "pay-not-locked"},
		{name: "each-cancel-restocks"},
		// A mutex replaces the database's lock, so one instance is correct, and two are not.
		{name: "status-behind-mutex"},
	},
}
