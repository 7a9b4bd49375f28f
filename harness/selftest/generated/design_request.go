package generated

// request creates and charges an order within one request that has an idempotency key. A background sweep completes
// unfinished orders.
var request = design{
	name: "request",
	ways: []way{{name: "unique-index"}, {name: "advisory-lock", hasNoUniqueRef: true}},
	searches: func(Program) []search {
		return []search{
			oneOrder(chargeFaults, startWeb, firstOrder),
			twoOrders("[race, service-error, call-outage, permanent-error]", startWeb, bothOrders),
		}
	},
	bugs: []bug{
		{name: "key-ignored", ways: list("advisory-lock")},
		{name: "key-not-locked", ways: list("advisory-lock")},
		// A retry for an already paid order gets an error response.
		{name: "repeat-is-refused"},
		{name: "keys-in-memory", ways: list("advisory-lock")},
		// A mutex replaces the database's lock, so one instance is correct, and two are not.
		{name: "key-behind-mutex", ways: list("advisory-lock")},
	},
}
