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
// identify the request, so the match uses commit timestamps if they are exact, and otherwise the order and the table or
// key.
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

// commitsByStore returns the commits that may have changed data, in the order of their replies.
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
	return commits
}
