package mistake

var noRetry = Mistake{
	Name: "no-retry",
	check: func(r *run) *Diagnosis {
		switch {
		case r.gotError() && r.hit.Sending > 0 && !r.History.Any(r.isCopy):
			return r.advise("the sender does not try again and reports no error, and the receiver never asks what it has missed",
				"send it until it is acknowledged, or let the receiver fetch missed events from time to time", r.hit)
		case r.staysInTransaction(), r.failsHalfDone():
		case r.reacts(givesUp) && !r.gotError():
			return r.advise("after a crash, the worker saves the JOB as failed, whatever has been done for it", "make each step safe to repeat, and then take an interrupted JOB up again",
				last(r.changes, func(c *change) bool { return c.makes(r.harm) }).statement(r.harm.Table), r.hit)
		case r.reacts(givesUp) && !r.wasDone():
			return r.advise("the worker gives the JOB up after an error that would have passed",
				"retry "+words(r.hit)+" later, in a way that is safe to repeat. Give up only after a refusal that is final", r.hit, r.loss.sign)
		case r.reacts(stops) && r.isNeverRetried() && r.loss.done == nil && r.acknowledgement() == nil:
			return r.advise("after an error, the worker never tries "+words(r.hit)+" again",
				"retry it later with a new connection, in a way that is safe to repeat", r.hit)
		}
		return nil
	},
	Page: Page{},
}
