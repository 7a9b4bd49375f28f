package planner

import (
	"testing"

	"lostreply/harness/history"
)

func TestTextUnlikePolls(t *testing.T) {
	query := func(text string) *history.Operation {
		return &history.Operation{
			Kind: history.Query, Transactional: true, Command: history.Command{Verb: "update", Object: "orders"},
			Request: history.Message{Text: text},
		}
	}
	runWith := func(op *history.Operation) history.History {
		return history.History{Operations: []*history.Operation{op}}
	}
	const poll = "update orders set state = 'taken' where due < now()"
	for name, c := range map[string]struct{ text, later, want string }{
		"another column":     {"update orders set paid = true", "update orders set paid = true", "paid"},
		"the poll itself":    {poll, poll, ""},
		"only other values":  {"update orders set state = 'paid7'", "update orders set state = 'paid7'", ""},
		"a placeholder":      {"update orders set state = $1\n$1 = paid", "update orders set state = $1", "$1"},
		"texts and comments": {"update orders /* kqx */ set 'a big box' paid", "update orders set paid", "paid"},
		"a word that varies": {"update orders set kqx", "update orders set zvb", ""},
	} {
		idle := query(poll)
		idle.Reply.Idle = true
		if got := textUnlikePolls(query(c.text), runWith(idle), runWith(query(c.later))); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
