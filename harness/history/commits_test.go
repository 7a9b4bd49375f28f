package history_test

import (
	"testing"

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
