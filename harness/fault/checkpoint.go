package fault

import (
	"maps"

	"lostreply/harness/history"
)

// Checkpoint notes the record and the numbers of the events. Each call of rewind brings them back, and gives the gate
// other breakpoints. No event may be held then.
//
// A worker may have been started again meanwhile. The map has, by its name, the incarnation that now counts on in its place.
func (g *Gate) Checkpoint() (rewind func(set *BreakpointSet, current map[string]int)) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	counted, replies, rewindRecord := maps.Clone(
		g.counters,
	), g.record.Snapshot().
		History().
		Replies(),
		g.record.Checkpoint()
	return func(set *BreakpointSet, current map[string]int) {
		g.mutex.Lock()
		defer g.mutex.Unlock()
		rewindRecord()
		g.policy, g.counters = set, counters{}
		for key, count := range counted {
			key.Incarnation = current[key.Worker]
			g.counters[key] = count
		}
		for _, e := range replies {
			op := *e.Operation
			op.Incarnation = current[op.Worker]
			set.number(op.At(history.Reply))
		}
	}
}

// Disarm removes the breakpoints that have not been reached.
func (g *Gate) Disarm() {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.policy = NewBreakpointSet()
}
