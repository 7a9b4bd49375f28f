package history

import (
	"fmt"
	"slices"
	"time"
)

// Commit is the operation that committed a transaction: a COMMIT, or an autocommitted statement.
type Commit struct {
	*Operation
	// Statements lists the transaction's statements that may have changed data.
	Statements []*Operation
}

// Commits maps the transactions of a run to the operations that committed them. Look one up with Of.
type Commits map[string]Commit

// Of returns the commit for an effect's Place and Transaction, or the zero Commit if it is unknown.
func (c Commits) Of(place string, transaction int) Commit {
	return c[fmt.Sprint(place, " ", transaction)]
}

// Commits matches each transaction in h.Effects to the operation that committed it. A server's change log does not
// identify the request. So the match uses its session or its exact time if the log has those, and otherwise the table or key.
// Among the commits that remain, their order decides.
func (h History) Commits() Commits {
	commits := h.commitsByStore()
	found, released := Commits{}, map[int]time.Duration{}
	for _, s := range h.Steps { // a held request reaches its server only when it is released
		if s.Kind == "release" {
			released[s.Event] = s.Time
		}
	}
	latest := map[string]int{} // by place: the request of the last commit that was matched by its command
	for _, e := range h.Effects {
		transaction := fmt.Sprint(e.Place, " ", e.Transaction)
		mayHaveCaused := func(c Commit) bool {
			if e.Session != 0 && e.Session != c.Session {
				return false
			}
			if at := e.Committed.Sub(h.Start); !e.Committed.IsZero() && !e.Roughly && !h.RealTime {
				return at > max(c.Request.Time, released[c.Request.Sequence])-time.Microsecond && at <= c.Reply.Time
			}
			return slices.ContainsFunc(c.Statements, func(op *Operation) bool {
				if e.Verb != "" && len(op.Edits) > 0 {
					return slices.Contains(op.Edits, Command{e.Verb, e.Object})
				}
				mayAdd := slices.ContainsFunc(op.Commands(), func(c Command) bool {
					return c.Object != "" && c.Verb != "update" && c.Verb != "delete"
				})
				return op.Item == e.Object || slices.Contains(op.Writes, e.Object) && (e.Before != nil || mayAdd)
			})
		}
		// Redis runs one command at a time. So one that had ended before the last match began has changed nothing.
		at := slices.IndexFunc(commits[e.Place], func(c Commit) bool {
			return c.Reply.Sequence > latest[e.Place] && mayHaveCaused(c)
		})
		if found[transaction].Operation == nil && at >= 0 && e.Kind != CallEffect && e.Verb != Evicted {
			found[transaction] = commits[e.Place][at]
			// An expiry is logged as a del too, and may match a much later command. So may a script.
			if e.Verb != "" && e.Verb != "del" && len(found[transaction].Edits) > 0 {
				latest[e.Place] = found[transaction].Request.Sequence
			}
			commits[e.Place] = slices.Delete(commits[e.Place], at, at+1)
		}
	}
	return found
}

// commitsByStore returns the commits that may have changed data, in the order in which they have taken effect.
//
// The replies don't always show that order. A COMMIT frees its locks, so a write that waits for one commits right after it,
// and either reply may come first. So a bare COMMIT counts from when it reaches its server, and a write from its reply.
func (h History) commitsByStore() map[string][]Commit {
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
	arrivals := map[int]int{} // of held requests, by their sequence numbers
	for _, s := range h.Steps {
		if s.Kind == "release" {
			arrivals[s.Event] = s.After
		}
	}
	momentOf := func(c Commit) int {
		if c.Verb == CommitName && len(c.Then) == 0 {
			return max(c.Request.Sequence, arrivals[c.Request.Sequence])
		}
		return c.Reply.Sequence
	}
	for _, own := range commits {
		slices.SortStableFunc(own, func(a, b Commit) int { return momentOf(a) - momentOf(b) })
	}
	return commits
}
