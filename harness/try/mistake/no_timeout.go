package mistake

var noTimeout = Mistake{
	Name: "no-timeout",
	check: func(r *run) *Diagnosis {
		if !r.reacts(waits) {
			return nil
		}
		return r.advise(words(r.hit)+" has no timeout: a day later, the worker still waits for the reply",
			"give it a timeout. It may have succeeded then, so repeat it with the same idempotency key if the service takes one", r.hit)
	},
	Page: Page{},
}
