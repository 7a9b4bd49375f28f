package history

import (
	"testing"
	"time"
)

func TestWithKnownReads(t *testing.T) {
	start := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		name, verb    string
		inTransaction bool          // a COMMIT follows, at 30 to 31 ms
		commit        time.Duration // of the only effect; 0 if the store does not tell
		incomplete    string
		want          Access
	}{
		{name: "a commit before it", verb: "select", commit: 5 * time.Millisecond, want: Reads},
		{name: "its own commit", verb: "select", commit: 10 * time.Millisecond, want: Unknown},
		{name: "a later commit", verb: "with-update", commit: 30 * time.Millisecond, want: Reads},
		{name: "the commit of its transaction", verb: "select", inTransaction: true, commit: 30 * time.Millisecond},
		{name: "a definition", verb: "create table", commit: 5 * time.Millisecond, want: Unknown},
		{name: "a log without times", verb: "select", want: Unknown},
		{name: "a log with gaps", verb: "select", commit: 5 * time.Millisecond, incomplete: "unlogged", want: Unknown},
	} {
		query := func(id int, verb string, at time.Duration) *Operation {
			return &Operation{
				ID:            id,
				Kind:          Query,
				To:            "main",
				Transactional: true,
				Command:       Command{Verb: verb},
				Request: Message{
					Sequence: 2*id - 1,
					Time:     at,
				},
				Reply: Message{Sequence: 2 * id, Time: at + time.Millisecond},
			}
		}
		h := History{
			Start:      start,
			Effects:    []Effect{{Place: "main"}},
			Incomplete: map[string]string{"main": c.incomplete},
			Operations: []*Operation{query(1, c.verb, 10*time.Millisecond), query(2, "commit", 30*time.Millisecond)},
		}
		if h.Operations[0].Reply.InTransaction = c.inTransaction; c.commit > 0 {
			h.Effects[0].Committed = start.Add(c.commit)
		}
		if got := h.WithKnownReads().Operations[0].Access; got != c.want {
			t.Errorf("%s: the access is %s, want %s", c.name, accessNames[got], accessNames[c.want])
		}
	}
}
