package mistake

var dualWrite = Mistake{
	Name:  "dual-write",
	mends: []string{"check-then-act", "expired-lease"},
	check: func(r *run) *Diagnosis {
		if mark := r.mark(); mark != nil && mark.To != r.repeat.first.To {
			return r.advise(words(r.pair()[1])+" and "+words(mark.statement(""))+" go to two stores, so after an interruption the first is made again",
				"note the JOB's id in "+r.repeat.first.Server+" too, at once with the change, and make the change only if that id is new", r.pair()...)
		}
		if !r.isHalfDone() || r.claim() != nil || r.isOneStore(r.loss.done, r.loss.missing) {
			return nil
		}
		done, missing := r.loss.done.statement(""), words(r.loss.missing.statement(r.harm.Table))
		why := words(done) + " is made, but " + missing + " is not, and nothing makes up for it"
		if r.step.Kind == "delay" {
			return r.advise("the program exits without waiting for its call", "wait for the reply before the JOB is saved as done", r.hit, done)
		}
		if !done.Transactional && (done.Call != nil || r.loss.missing.Transactional) {
			return r.advise(why, "before "+words(done)+", save that the work has begun. Look for such work from time to time, and finish it. Make each step safe to repeat", done, r.hit)
		}
		return r.advise(why, "save in the same transaction that "+missing+" is pending (an outbox). Retry it from there, and mark it as done only afterwards", done, r.hit)
	},
	Page: Page{},
}
