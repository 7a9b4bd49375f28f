package generated

// request saves and charges an order within a request that has an idempotency key. A sweep finishes what is left.
var request = design{
	name: "request",
	ways: []way{{name: "unique-index"}, {name: "advisory-lock", hasNoUniqueRef: true}},
	arguments: func(Program) []string {
		return list("./shop run", "--job", "./shop job order ${n}")
	},
	bugs: []bug{
		{name: "key-ignored", mistakes: list("no-deduplication"), ways: list("advisory-lock")},
		{name: "key-not-locked", mistakes: list("check-then-act"), ways: list("advisory-lock")},
		// The repeat of an order that is paid is told that it has failed.
		{name: "repeat-is-refused", mistakes: list("unknown-as-failure")},
		{name: "keys-in-memory", mistakes: list("no-deduplication"), ways: list("advisory-lock")},
	},
}
