package history

import (
	"fmt"
	"slices"
	"time"
)

// Commit is the operation that has made a transaction last.
type Commit struct {
	*Operation
	// Statements are those of the transaction that may have changed something.
	Statements []*Operation
}

// Commits has the commits of a run's effects.
type Commits map[string]Commit

// Of returns the commit for an Effect.Transaction at a place. It is the zero value if that is not known.
func (c Commits) Of(place string, transaction int) Commit {
	return c[fmt.Sprint(place, " ", transaction)]
}

// Commits finds the operations that have made the effects in stores. A server's log does not say. But both are in the same
// order, and name the same table or key. If the log has exact times, those must fit too.
func (h History) Commits() Commits {
	commits, open := map[string][]Commit{}, map[string][]*Operation{}
	for _, e := range h.Replies() {
		if e.Kind != Query {
			continue
		}
		session := fmt.Sprint(e.WorkerID, e.To, e.Session)
		if !e.Idle && e.ErrorCode == "" && e.MayChange() {
			open[session] = append(open[session], e.Operation)
		}
		if e.InTransaction || e.AwaitsSync {
			continue
		}
		if len(open[session]) > 0 && !e.RollsBack && e.ErrorCode == "" {
			commits[e.To] = append(commits[e.To], Commit{e.Operation, open[session]})
		}
		delete(open, session)
	}
	found, released := Commits{}, map[int]time.Duration{}
	for _, s := range h.Steps { // a request that was held has reached its server only then
		if s.Kind == "release" {
			released[s.Event] = s.Time
		}
	}
	for _, e := range h.Effects {
		transaction := fmt.Sprint(e.Place, " ", e.Transaction)
		at := slices.IndexFunc(commits[e.Place], func(c Commit) bool {
			if at := e.Committed.Sub(h.Start); !e.Committed.IsZero() && !e.Roughly && !h.RealTime {
				return at > max(c.Request.Time, released[c.Request.Sequence])-time.Microsecond && at <= c.Reply.Time
			}
			return slices.ContainsFunc(c.Statements, func(op *Operation) bool {
				mayAdd := slices.ContainsFunc(op.Commands(), func(c Command) bool {
					return c.Object != "" && c.Verb != "update" && c.Verb != "delete"
				})
				return op.Item == e.Object || slices.Contains(op.Writes, e.Object) && (e.Before != nil || mayAdd)
			})
		})
		if found[transaction].Operation == nil && at >= 0 && e.Kind != CallEffect {
			found[transaction] = commits[e.Place][at]
			commits[e.Place] = slices.Delete(commits[e.Place], at, at+1)
		}
	}
	return found
}
