package compare

import (
	"maps"
	"slices"
	"sync"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/items"
)

// FinalState is the multiset of entities that a run has changed. Its Groups exclude background activity, anything with
// the role Ignore, and files that are not declared a result.
type FinalState struct {
	History history.History
	// All lists every entity, unfiltered. Groups contains the compared ones by Entity.Group, including transient ones.
	All    []*Entity
	Groups map[string][]*Entity
	// Replies contains one entity of ReplyKind for each client request.
	Replies []*Entity

	commits func() history.Commits
}

// CommitOf returns the commit that wrote f.States[state], or the zero value if it is unknown.
func (e *FinalState) CommitOf(f *Entity, state int) history.Commit {
	if state >= len(f.Transactions) {
		return history.Commit{}
	}
	return e.commits().Of(f.Place, f.Transactions[state])
}

// Own returns the entities that the job itself changed, excluding the changes of its prerequisite jobs.
func (e *FinalState) Own() (own []*Entity) {
	prepared := e.History.Marked(history.PreparedMark)
	for _, f := range e.Entities() {
		if rest := f.Since(prepared); rest != nil {
			own = append(own, rest)
		}
	}
	return own
}

// Synthetic fields that FinalStateOf adds to entities.
const (
	IDField     = "(id)"      // the id of the object that a call created
	LastField   = "(last)"    // set on the last PUT or DELETE for a URL
	UndoneField = "(undone)"  // set on a compensated call, and on the call that compensates it
	ReplayField = "(replay)"  // set on a call that reuses a key which the real service may not honour
	CountField  = "(changes)" // see background.counted
)

// FinalStateOf computes the final state of a run from its history.
func (m *Model) FinalStateOf(h history.History) *FinalState {
	e := &FinalState{History: h, All: entity.AllIn(h), Groups: map[string][]*Entity{}, commits: sync.OnceValue(h.Commits)}
	lastAt := map[string]*Entity{}
	for _, f := range e.All {
		isPlainFile := f.Kind == history.FileEffect && m.Declared(f, Whole) != Result
		if isPlainFile || m.IsBackground(f) || m.Ignores(f, Whole) {
			continue
		}
		// If a program purges receipts after 12 hours, a receipt that was never written would look like one that was
		// purged. So an expired row is compared with its last values.
		if m.expiring[f.Group] && f.HasExpired() {
			f = f.With(f.States[:len(f.States)-1]...)
		}
		f = m.withoutNoise(f, e.commits)
		isUnchanged := every(f.States, func(s State) bool { return maps.Equal(s, f.States[0]) })
		if f.Added || f.Final() == nil || !isUnchanged {
			e.Groups[f.Group] = append(e.Groups[f.Group], f)
		}
		if f.Call != nil {
			f.States = []State{maps.Clone(f.Final())}
			history.Flatten(f.Final(), IDField, f.ID)
			if url := f.Place + f.Call.Object; lastAt[url] == nil || lastAt[url].Call.ID < f.Call.ID {
				lastAt[url] = f
			}
		}
	}
	for _, f := range lastAt {
		if isPut(f) {
			f.Final()[LastField] = "true"
		}
	}
	for _, group := range e.Groups {
		flagNotID(group)
	}
	m.addReplays(e)
	m.flagUndone(e)
	m.addCounts(e)
	e.Replies = m.repliesOf(h)
	return e
}

// addReplays adds an entity for each call that the fake deduplicated by its idempotency key, if the real service is not
// known to do the same.
func (m *Model) addReplays(e *FinalState) {
	for _, op := range e.History.Operations {
		isReplay := op.Call != nil && op.Call.Replayed && len(op.Names) > 0
		if !isReplay || len(e.Groups[op.Names[0]]) == 0 {
			continue
		}
		call := e.Groups[op.Names[0]][0]
		if slices.Contains(m.Known.UnknownKeys, call.Group) || m.Known.Of("", call.Group+":key") == Result {
			replay := call.With(State{ReplayField: "true"})
			replay.Group += ":key"
			e.Groups[replay.Group] = append(e.Groups[replay.Group], replay)
		}
	}
}

// Remaining returns the entities of a group, except those that the run both added and removed.
func (e *FinalState) Remaining(group string) []*Entity {
	return items.Filter(e.Groups[group], func(f *Entity) bool { return !f.IsTransient() })
}

// Entities returns the entities of all groups, sorted by group name.
func (e *FinalState) Entities() (all []*Entity) {
	for _, group := range items.Keys(e.Groups) {
		all = append(all, e.Groups[group]...)
	}
	return all
}

// OfJob returns the entities of e that a run without the job does not produce.
func (m *Model) OfJob(e *FinalState) []*Entity { return m.beyond(e, m.IdleState) }

// IsJobSource reports whether the job was submitted by writing to this group, such as a table of jobs. It is always
// false for a job that is submitted as a request.
func (m *Model) IsJobSource(group string) bool { return m.jobGroups[group] }

func (m *Model) learnJobGroups() {
	m.jobGroups = map[string]bool{}
	for _, f := range items.Filter(m.OfJob(m.BaselineState), func(f *Entity) bool { return f.Call == nil && m.Added != nil }) {
		firstChange := 1
		if f.Added {
			firstChange = 0
		}
		if firstChange < len(f.Transactions) && f.Transactions[firstChange] <= m.Added[f.Place] {
			m.jobGroups[f.Group] = true
		}
	}
}

func (m *Model) beyond(e, without *FinalState) []*Entity {
	own, _ := items.Unmatched(e.Entities(), without.Entities(), func(a, b *Entity) bool { return !m.Seeded && m.Equal(a, b) })
	return own
}

// with returns the union of two final states. It keeps the History of e.
func (e *FinalState) with(other *FinalState) *FinalState {
	return &FinalState{
		e.History,
		slices.Concat(e.All, other.All),
		groupsOf(slices.Concat(e.Entities(), other.Entities())),
		slices.Concat(e.Replies, other.Replies),
		e.commits,
	}
}

// Expires reports whether the program purges old rows of a group. Such rows are compared with their last values.
func (m *Model) Expires(group string) bool { return m.expiring[group] }

// learnExpiring finds the groups whose rows the baseline deletes long after the job's last permanent change.
//
// The row of a job that waits in a queue for an hour is also deleted long after it was written. But the job takes
// effect at that moment, so this is not an expiry.
func (m *Model) learnExpiring() {
	entities, lastEffect := m.FinalStateOf(m.Baseline).Entities(), time.Time{}
	for _, f := range items.Filter(entities, (*Entity).HasNetChange) {
		for i, date := range f.Dates {
			if date.After(lastEffect) && (i == 0 || !maps.Equal(f.States[i], f.States[i-1])) {
				lastEffect = date
			}
		}
	}
	m.expiring = map[string]bool{}
	for _, f := range items.Filter(entities, (*Entity).HasExpired) {
		m.expiring[f.Group] = m.expiring[f.Group] || f.Dates[len(f.Dates)-1].Sub(lastEffect) >= entity.ShortestLife
	}
}
