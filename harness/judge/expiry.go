package judge

import (
	"maps"
	"slices"
	"time"

	"lostreply/harness/history"
)

// Many programs delete their results after some hours. A day later, a run that has lost such a row looks like one that
// has not. So where the clean run's rows expire, all runs are compared as if they had stayed.

// shortestLife is how long a row must have rested before its removal can be an expiry. It is longer than a program works
// on a job after its last new effect, and shorter than any time for which results are kept.
const shortestLife = time.Minute

// lastDate returns when the record last got other values; zero if that is not known.
func (r *Record) lastDate() time.Time {
	last := len(r.states) - 1
	for last > 0 && r.states[last] != nil && maps.Equal(r.states[last], r.states[last-1]) {
		last--
	}
	return r.dates[last]
}

// mayHaveExpired reports whether a row was added, and was removed long after its last write.
func (r *Record) mayHaveExpired() bool {
	last := len(r.dates) - 1
	return r.kind == history.RowEffect && r.isTransient() && last > 0 && !r.dates[last-1].IsZero() &&
		r.dates[last].Sub(r.dates[last-1]) >= shortestLife
}

// withExpired returns the records, but in some groups as they were before they expired.
func withExpired(records []*Record, expiring map[string]bool) []*Record {
	records = slices.Clone(records)
	for i, r := range records {
		if expiring[r.Group] && r.mayHaveExpired() {
			kept := *r
			kept.states, kept.dates = r.states[:len(r.states)-1], r.dates[:len(r.dates)-1]
			records[i] = &kept
		}
	}
	return records
}

// findExpiring returns the groups in which a row of the clean run expires. A job that waits in a queue is also removed
// late, but something else comes of that.
func (n *Norm) findExpiring() map[string]bool {
	var lastResult time.Time
	for _, records := range n.clean {
		for _, r := range records {
			if r.Lasts() && !n.isLog(records) && r.lastDate().After(lastResult) {
				lastResult = r.lastDate()
			}
		}
	}
	expiring := map[string]bool{}
	for group, records := range n.clean {
		if slices.ContainsFunc(records, func(r *Record) bool {
			return r.mayHaveExpired() && r.lastDate().Sub(lastResult) >= shortestLife
		}) {
			expiring[group] = true
		}
	}
	return expiring
}

// Expires reports whether the rows of a group are compared as if they had not expired. Checks must then count those too.
func (n *Norm) Expires(group string) bool { return n.expiring[group] }

// records returns the records of a run, as they are compared.
func (n *Norm) records(h history.History) []*Record { return withExpired(Records(h), n.expiring) }
