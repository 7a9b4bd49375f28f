package history_test

import (
	"testing"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/historytest"
)

func TestAChangeOfAKeyBelongsToItsCommand(t *testing.T) {
	b := historytest.New()
	worker := b.Start("worker")
	send := func(item string, edits ...history.Command) *history.Operation {
		return worker.Do(history.Operation{
			Kind: history.Query, To: historytest.Redis, Access: history.Changes, Item: item, Edits: edits,
		})
	}
	hset, rpush := history.Command{Verb: "hset", Object: "job"}, history.Command{Verb: "rpush", Object: "queue"}
	send("job", hset) // it writes the same value again
	push := send("queue", rpush)
	send("job", history.Command{Verb: "expire", Object: "job"})
	exec := send("", history.Command{Verb: "zrem", Object: "started"}, hset)
	for _, c := range []history.Command{rpush, hset} {
		b.Commit(history.Effect{Place: historytest.Redis, Kind: history.KeyEffect, Object: c.Object, Verb: c.Verb})
	}
	for i, want := range []*history.Operation{push, exec} {
		if got := b.History().Commits().Of(historytest.Redis, i+1).Operation; got != want {
			t.Errorf("transaction %d belongs to %+v, want operation %d", i+1, got, want.ID)
		}
	}
}

// A write waits for the lock of a held COMMIT, and its reply comes before that of the COMMIT.
func TestAChangeBelongsToItsTransactionWhicheverReplyComesFirst(t *testing.T) {
	start := time.Date(2027, 1, 12, 0, 0, 0, 0, time.UTC)
	query := func(id int, session uint32, verb string, request, reply int) *history.Operation {
		op := &history.Operation{ID: id, Kind: history.Query, To: "main", Session: session, Access: history.Changes}
		op.Verb, op.Request.Sequence, op.Reply.Sequence = verb, request, reply
		op.Reply.Time = time.Second
		if verb != history.CommitName {
			op.Object, op.Writes = "invoice", []string{"invoice"}
		}
		return op
	}
	first, commit, waiter := query(2, 1, "update", 3, 4), query(3, 1, history.CommitName, 5, 8), query(4, 2, "update", 6, 7)
	first.Reply.InTransaction = true
	unchanged := query(1, 3, "update", 1, 2) // it writes the same values again, so no log has it
	for store, c := range map[string]struct {
		logged   [2]history.Effect
		earliest []*history.Operation
	}{
		"PostgreSQL logs the time":  {logged: [2]history.Effect{{Committed: start.Add(time.Second)}, {Committed: start.Add(time.Second)}}},
		"MongoDB logs the order":    {},
		"MySQL logs the connection": {[2]history.Effect{{Session: 1}, {Session: 2}}, []*history.Operation{unchanged}},
	} {
		h := history.History{Start: start, Steps: []history.Step{{Kind: "release", Event: 5, After: 6, Time: time.Second}}}
		h.Operations = append(c.earliest, first, commit, waiter)
		for i, e := range c.logged {
			e.Place, e.Kind, e.Object, e.Transaction, e.Before, e.After = "main", history.RowEffect, "invoice", i+1, i, i+1
			h.Effects = append(h.Effects, e)
		}
		for i, want := range []*history.Operation{commit, waiter} {
			if got := h.Commits().Of("main", i+1).Operation; got != want {
				t.Errorf("%s: transaction %d belongs to %+v, want operation %d", store, i+1, got, want.ID)
			}
		}
	}
}
