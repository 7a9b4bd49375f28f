package mistake

var noIdempotencyKey = Mistake{
	Name:  "no-idempotency-key",
	mends: []string{"check-then-act", "expired-lease", "no-deduplication", "no-checkpoint"},
	check: func(r *run) *Diagnosis {
		if !r.needsKey() || r.repeat.first.Call.Key != "" {
			return nil
		}
		service, fix := r.repeat.again.Server, "send an idempotency key that is built from "+r.identity()
		if !r.takesKeys() {
			fix += ". If " + service + " takes none, save each attempt before you make it, and find out how it has ended before you repeat it"
		}
		return r.advise("the call has no idempotency key, so "+service+" can't detect the repeat", fix, r.pair()...)
	},
	Page: Page{},
}
