package mistake

import (
	"lostreply/harness/history"
)

var noCheckpoint = Mistake{
	Name:  "no-checkpoint",
	mends: []string{"blind-retry", "check-then-act", "no-deduplication"},
	check: func(r *run) *Diagnosis {
		if !r.startsOver() {
			return nil
		}
		return r.advise("the worker does not save that "+words(r.pair()[1])+" was made, so after an error or a restart it starts over",
			"save each call as done right after it, and skip those that are done. Keep its row locked from that check until it is saved", r.pair()...)
	},
	Page: Page{},
}

// startsOver reports whether an interrupted program has repeated a call whose success it had seen. If a request or a message has
// come again, its first attempt must have had further calls to make. One mark for the whole request would not help then.
func (r *run) startsOver() bool {
	if !r.isSequel() || r.repeat.again.Call == nil || r.isBlind() || r.hit == nil {
		return false
	}
	return r.repeat.resent == nil || r.hit.WorkerID == r.repeat.first.WorkerID && r.hit.Kind == history.ServiceCall
}
