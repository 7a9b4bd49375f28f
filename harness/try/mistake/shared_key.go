package mistake

import (
	"lostreply/harness/history"
	"lostreply/harness/judge"
)

var sharedKey = Mistake{
	Name: "shared-key",
	check: func(r *run) *Diagnosis {
		calls := r.History.Calls(r.harm.Subject)
		second := first(calls, func(op *history.Operation) bool { return op.Call.Replayed || op.Call.Conflict })
		hasTwoJobs := r.harm.Shape == judge.Merged || r.Test == judge.Race && r.harm.Kind == judge.Lost && r.loss == nil
		if !hasTwoJobs || second == nil {
			return nil
		}
		return r.advise("both JOBs have the same key, so "+second.Server+" takes the second for a repeat", "build the key from the JOB's id", second, calls[0])
	},
	Page: Page{},
}
