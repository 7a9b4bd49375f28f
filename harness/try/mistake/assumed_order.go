package mistake

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/try/plan"
)

var assumedOrder = Mistake{
	Name: "assumed-order",
	check: func(r *run) *Diagnosis {
		if r.skipsLateCommit() {
			return r.advise("a job gets its id before it is committed, and the worker looks only for higher ids, or in an old snapshot",
				"look for all unfinished jobs, whatever their id, and each time in a new transaction")
		}
		isSwapped := r.Test == judge.AnyOrder || r.Test == judge.Swapped
		arrivals := filter(r.History.Operations, func(op *history.Operation) bool { return op.TakesJob() || op.Webhook != nil || op.Sending > 0 })
		if !isSwapped || r.wasHeld() || r.repeat != nil || len(arrivals) == 0 || !r.hasOtherOrder() {
			return nil
		}
		makers := r.makers(r.changes)
		if len(makers) >= len(r.makers(r.usual)) && len(makers) > 0 {
			return r.advise("events come in any order, and the last one to arrive wins",
				"save each event's time or version, and ignore one that is older. Or ask the sender for the current state", makers[len(makers)-1].statement(r.harm.Table))
		}
		return r.advise("events come in any order, and the worker relies on the usual one",
			"keep an event that comes too early, or let it fail so that it comes again. Never let an older event overwrite a newer one",
			last(makers, func(*change) bool { return true }).statement(r.harm.Table))
	},
	Page: Page{},
}

// hasOtherOrder is false if a service's events have only come late.
func (r *run) hasOtherOrder() bool {
	types := func(h history.History) (all []string) {
		for _, op := range plan.Deliveries(h) {
			all = append(all, op.Webhook.Type)
		}
		return all
	}
	got, usual := types(r.History), types(r.Baseline)
	return r.hit != nil || len(usual) == 0 || !slices.Equal(got[:min(len(got), len(usual))], usual)
}

// skipsLateCommit reports whether a job was committed after a later one was done, and the workers have changed nothing since.
func (r *run) skipsLateCommit() bool {
	at := slices.IndexFunc(r.History.Steps, func(s history.Step) bool {
		return s.Kind == "sql" && s.Text == "commit" || s.Kind == "release" && r.hit != nil && r.isSender(r.hit)
	})
	work := last(r.changes, func(c *change) bool { return !r.isSender(c.Operation) })
	return r.Test == judge.Race && r.harm.Kind != judge.Twice && r.harm.Shape != judge.Merged && at >= 0 && work != nil && work.Reply.Sequence <= r.History.Steps[at].After
}
