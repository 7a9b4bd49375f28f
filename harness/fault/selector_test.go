package fault

import (
	"strings"
	"testing"

	"lostreply/harness/history"
)

// Each event is "WORKER TEXT", "step", or "WORKER TEXT idle". The one that must be held ends in "!".
func TestAnAddressWithAStepCountsOnlyItsStatement(t *testing.T) {
	query := func(worker, text string) history.Operation {
		return history.Operation{
			WorkerID: history.WorkerID{Worker: worker, Incarnation: 1}, Kind: history.Query, Transactional: true,
			Names: []string{"update"}, Request: history.Message{Raw: history.RawText(text)},
		}
	}
	wanted := query("a", "fees")
	for name, row := range map[string]struct {
		phase    history.Phase
		contains string
		events   []string
	}{
		"other statements":   {events: []string{"step", "a cents", "a fees", "a cents", "a fees !"}},
		"earlier steps":      {events: []string{"a fees", "a fees", "step", "a fees", "a fees !"}},
		"rivals":             {events: []string{"step", "a fees", "c fees", "b fees !"}},
		"empty replies":      {events: []string{"step", "a fees idle", "a fees", "a fees idle", "a fees !"}},
		"requests of polls":  {phase: history.Request, events: []string{"step", "a fees idle", "a fees", "a fees !"}},
		"a value of its own": {contains: "paid", events: []string{"step", "a fees'paid'", "a fees'new'", "a fees'paid' !"}},
	} {
		set := NewBreakpointSet()
		address := Address{
			WorkerID: wanted.WorkerID, Event: "update", Nth: 2, Phase: history.Reply, Step: 1, Contains: row.contains,
			Statement: history.Fingerprint([]*history.Operation{&wanted}),
		}
		if row.phase != "" {
			address.Phase = row.phase
		}
		if _, err := set.Set(address, Address{WorkerID: query("b", "").WorkerID}); err != nil {
			t.Fatal(err)
		}
		gate := New(set)
		for i, event := range row.events {
			words := append(strings.Fields(event), "")
			if event == "step" {
				gate.BeginStep(1)
				continue
			}
			recorded, held, _ := gate.Admit(query(words[0], words[1]), history.Request)
			if op := *recorded; held == nil {
				op.Reply.Idle = words[2] == "idle"
				_, held, _ = gate.Admit(op, history.Reply)
			}
			if (held != nil) != (words[2] == "!") {
				t.Errorf("%s: event %d (%s) is held: %t", name, i+1, event, held != nil)
			}
		}
	}
}
