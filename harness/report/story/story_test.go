package story_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"lostreply/harness/fault"
	"lostreply/harness/report/story"
)

// call returns one phase of a worker's nth call with this name.
func call(phase fault.Phase, label, name string, nth int) fault.Event {
	return fault.Event{
		Worker: "w", Incarnation: 1, Kind: fault.Call, Phase: phase, Label: label, Names: []string{name},
		Nth: fault.Numbers{{Name: name, Nth: nth}},
	}
}

// record is a charge as the service recorded it.
func record(key string) story.Call {
	return story.Call{
		Name: "stripe.pay", Worker: "w", Incarnation: 1, Service: "Stripe", Does: "charges", Done: "charged", Key: key,
		Accepted: true, Request: key,
	}
}

// expectStory compares the story of a run with the text that a terminal shows.
func expectStory(t *testing.T, run story.Run, want ...string) {
	t.Helper()
	for i := range run.History {
		run.History[i].Sequence = i + 1
	}
	if difference := cmp.Diff(want, story.Text(story.Tell(run))); difference != "" {
		t.Errorf("-want +got:\n%s", difference)
	}
}

const charge, look = "POST /v1/payment_intents", "GET /v1/customers"

// A read-only call gets a line if it was held. The previous line keeps its outcome.
func TestHeldRead(t *testing.T) {
	calls := []story.Call{record("a"), {Name: "crm.find", Worker: "w", Incarnation: 1, Service: "CRM", Accepted: true}}
	history := []fault.Event{
		call(fault.Request, charge, "stripe.pay", 1), call(fault.Reply, charge, "stripe.pay", 1),
		call(fault.Request, look, "crm.find", 1), call(fault.Reply, look, "crm.find", 1),
	}
	expectStory(t, story.Run{
		History: history[:3], Calls: calls, Steps: []story.Step{{Kind: "kill", Worker: "w", After: 3, Event: 3}},
	},
		"w  charges at Stripe, key a         ✓ charged",
		"w  calls GET /v1/customers at CRM",
		"✗ killed before this arrives",
	)
	expectStory(t, story.Run{
		History: history, Calls: calls, Steps: []story.Step{{Kind: "kill", Worker: "w", After: 4, Event: 4}},
	},
		"w  charges at Stripe, key a         ✓ charged",
		"w  calls GET /v1/customers at CRM",
		"✗ killed before the reply arrives",
	)
}

// A service records only the calls that arrive. A lost call must not take the record of the next call.
func TestLostCallHasNoRecord(t *testing.T) {
	for _, kind := range []string{"sever", "fail"} {
		expectStory(t, story.Run{
			History: []fault.Event{
				call(fault.Request, charge, "stripe.pay", 1),
				call(fault.Request, charge, "stripe.pay", 2), call(fault.Reply, charge, "stripe.pay", 2),
			},
			Calls: []story.Call{record("b")},
			Steps: []story.Step{{Kind: kind, Worker: "w", After: 1, Event: 1}},
		},
			"w  charges at Stripe",
			map[string]string{
				"sever": "✗ loses its connection before this arrives", "fail": "✗ gets an error",
			}[kind],
			"w  charges at Stripe, key b   ✓ charged",
		)
	}
}

// A request that a step held and then released is one call, though it has two lines: it is sent only once.
func TestSlowCall(t *testing.T) {
	expectStory(t, story.Run{
		History: []fault.Event{
			call(fault.Request, charge, "stripe.pay", 1), call(fault.Reply, charge, "stripe.pay", 1),
		},
		Calls: []story.Call{record("a")},
		Steps: []story.Step{{Kind: "release", Worker: "w", After: 1, Event: 1}},
	},
		"w  wants to call Stripe",
		"✗ is slow here: others go on",
		"w  charges at Stripe, key a   ✓ charged",
	)
}

// One step can lose several calls in a row, but it names only the first. No lost call has an outcome.
func TestSeveralLostCalls(t *testing.T) {
	expectStory(t, story.Run{
		History: []fault.Event{
			call(fault.Request, charge, "stripe.pay", 1), call(fault.Request, charge, "stripe.pay", 2),
			call(fault.Request, charge, "stripe.pay", 3), call(fault.Reply, charge, "stripe.pay", 3),
		},
		Calls: []story.Call{record("c")},
		Steps: []story.Step{{Kind: "sever", Worker: "w", After: 1, Event: 1}},
	},
		"w  charges at Stripe",
		"✗ loses its connection before this arrives",
		"w  charges at Stripe",
		"w  charges at Stripe, key c   ✓ charged",
	)
}

// An event that is normally hidden gets a line if a fault hits it.
func TestFaultOnAHiddenEvent(t *testing.T) {
	for text, e := range map[string]fault.Event{
		"calls billing":                   {Kind: fault.PeerCall, Label: "POST /charge", Names: []string{"billing"}},
		"sends update jobs to PostgreSQL": {Kind: fault.Query, Label: "update jobs", Idle: true},
		"sends blpop to Redis":            {Kind: fault.Query, Label: "blpop", Server: "Redis", Access: fault.Changes, Idle: true},
	} {
		e.Worker, e.Incarnation, e.Phase = "w", 1, fault.Reply
		expectStory(t, story.Run{
			History: []fault.Event{e}, Steps: []story.Step{{Kind: "kill", Worker: "w", After: 1, Event: 1}},
		},
			"w  "+text,
			"✗ killed before the reply arrives",
		)
	}
}

// A statement that writes nothing must not be described as saving.
func TestHeldBegin(t *testing.T) {
	begin := fault.Event{
		Worker: "w", Incarnation: 1, Kind: fault.Query, Phase: fault.Request, Label: "BEGIN", Names: []string{"begin"},
	}
	expectStory(t, story.Run{
		History: []fault.Event{begin}, Steps: []story.Step{{Kind: "kill", Worker: "w", After: 1, Event: 1}},
	},
		"w  sends BEGIN to PostgreSQL",
		"✗ killed before this arrives",
	)
}

// Rolled-back changes must not appear in the next transaction's line.
func TestRollback(t *testing.T) {
	query := func(label, errorCode string, open bool) fault.Event {
		return fault.Event{
			Worker: "w", Incarnation: 1, Kind: fault.Query, Phase: fault.Reply, Label: label, InTransaction: open, ErrorCode: errorCode,
		}
	}
	expectStory(t, story.Run{History: []fault.Event{
		query("insert orders", "", true), query("rollback", "", false),
		query("insert letters", "", true), query("commit", fault.RolledBack, false),
		query("insert jobs", "", false),
	}},
		"w  saves jobs   ✓ saved",
	)
}

// Clicking a line in a report must show each event only once.
func TestWriteOutsideTransactionIsOneEvent(t *testing.T) {
	insert := fault.Event{
		Sequence: 7, Worker: "w", Incarnation: 1, Kind: fault.Query, Phase: fault.Reply, Label: "insert jobs",
	}
	lines := story.Tell(story.Run{History: []fault.Event{insert}})
	if difference := cmp.Diff([]int{7}, lines[0].Events); difference != "" {
		t.Errorf("events: -want +got:\n%s", difference)
	}
}

// A clean exit gets a line only if the worker got an error and has no other line.
func TestEndOfAWorkerThatSavedNothing(t *testing.T) {
	exit := fault.Event{Worker: "w", Incarnation: 1, Kind: fault.Exit, Phase: fault.Reply}
	refused := fault.Event{Worker: "w", Incarnation: 1, Kind: fault.Query, Phase: fault.Reply, ErrorCode: "23505"}
	ends := []story.End{{Worker: "w", Incarnation: 1, How: story.Success, Why: "not ready: the schema exists"}}
	expectStory(t, story.Run{History: []fault.Event{refused, exit}, Ends: ends},
		"w  ends, and has saved nothing: not ready: the schema exists")
	expectStory(t, story.Run{
		History: []fault.Event{
			refused, call(fault.Request, charge, "stripe.pay", 1), call(fault.Reply, charge, "stripe.pay", 1), exit,
		},
		Calls: []story.Call{record("a")}, Ends: ends,
	}, "w  charges at Stripe, key a   ✓ charged")
}
