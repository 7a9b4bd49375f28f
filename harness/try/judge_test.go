package try

import (
	"testing"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/report"
	"lostreply/harness/scenario"
)

var w = history.WorkerID{Worker: "w", Incarnation: 1}

// replied stands for a reply. lostReply gives it its place.
var replied = history.Message{Sequence: 1}

// order is a call that sends an order.
var order = history.Operation{
	Kind: history.ServiceCall, Command: history.Command{Verb: "POST", Object: "/orders"}, Reply: replied, Session: 1,
}

func query(verb string, access history.Access, reply history.Message) history.Operation {
	return history.Operation{
		Kind: history.Query, Command: history.Command{Verb: verb, Object: "jobs"}, Access: access, Reply: reply,
	}
}

// lostReply is the outcome of a worker that sends an order, loses the reply, and then does one thing after the other.
func lostReply(kind kind, after ...history.Operation) *outcome {
	o := &outcome{verdict: verdict{kind: kind}, baseline: baseline{ended: []string{"w"}}, plannedFault: plannedFault{
		point: point{worker: "w", event: "POST /orders", nth: 1}, faultType: faultType{phase: history.Reply, steps: sever},
	}}
	var record history.Record
	for _, op := range append([]history.Operation{order}, after...) {
		if op.WorkerID = w; op.Kind != history.Exit {
			op = *record.AddEvent(op, history.Request).Operation
		}
		if op.Replied() {
			record.AddEvent(op, history.Reply)
		}
	}
	o.observation.result = report.Result{History: record.Snapshot().History(), Entries: []report.Entry{{Kind: report.Held}}}
	o.observation.result.History.Workers = []history.Worker{{WorkerID: w}}
	return o
}

// arrived makes the operations of calls that arrived at a service.
func arrived(calls ...history.Call) (operations []*history.Operation) {
	for _, call := range calls {
		operations = append(operations, &history.Operation{Call: &call})
	}
	return operations
}

var charged = history.Call{Name: "charge", Accepted: true}

// TestCompare has an example of each rule. The worker charges an order at a shop, and then marks it as paid.
func TestCompare(t *testing.T) {
	t.Parallel()
	orders := func(states ...any) observation {
		table := check.Table{Columns: []string{"state"}}
		for _, state := range states {
			table.Rows = append(table.Rows, []any{state})
		}
		return observation{tables: map[string]check.Table{"orders": table}, calls: map[string][]*history.Operation{}}
	}
	state := fact{name: "orders_state", table: "orders", column: "state"}
	rows := fact{name: "orders", table: "orders"}
	shop := &trial{jobTable: "orders", jobNoun: "order", loaded: &scenario.System{}, beforeJobRun: orders("new")}
	shop.baseline.expected = []expectation{
		{call: "shop.charge", wantEffects: 1},
		{fact: rows, wantValues: []any{int64(1)}}, {fact: state, wantValues: []any{"paid"}},
	}
	states := func(all ...any) []any { return all }
	for name, each := range map[string]struct {
		charges int
		states  []any
		want    verdict
	}{
		"all is well":   {1, states("paid"), verdict{}},
		"charged twice": {2, states("paid"), verdict{twice, "shop.charge", "1 order, 2 calls", ""}},
		"never charged": {0, states("paid"), verdict{lost, "shop.charge", "1 order, no call to shop", ""}},
		"never marked":  {1, states("new"), verdict{stuck, "orders_state", "1 order stays new", ""}},
		"charged, says no": {1, states("failed"),
			verdict{lost, "orders_state", "1 call arrived, and the order says failed", ""}},
		"failed, says so": {0, states("failed"), verdict{subject: "orders_state"}},
		"a row too many":  {1, states("paid", "paid"), verdict{twice, "orders", "2 rows in orders, and not 1", ""}},
	} {
		after := orders(each.states...)
		for range each.charges {
			after.calls["shop"] = append(after.calls["shop"], arrived(charged)...)
		}
		if got := shop.compare(&after, "shop.charge", shop.baseline.expected); got != each.want {
			t.Errorf("%s: got %+v, want %+v", name, got, each.want)
		}
	}
}

func TestImmediateRetryIsDetected(t *testing.T) {
	t.Parallel()
	emptyPoll := query("select", history.Reads, history.Message{Sequence: 1, Idle: true})
	emptyPoll.Request.Idle = true
	fails, again := query("update", history.Changes, history.Message{}), order
	again.Session = 2
	if !lostReply(twice, emptyPoll, again).isRepeatedAtOnce() {
		t.Error("it repeats the call after an empty poll: want at once")
	}
	if lostReply(twice, fails, again).isRepeatedAtOnce() {
		t.Error("it repeats the call after it saved that it failed: want not at once")
	}
	afterLease := lostReply(twice, emptyPoll, again)
	if afterLease.observation.result.History.Steps = []history.Step{{Kind: "advance", After: 4}}; afterLease.isRepeatedAtOnce() {
		t.Error("it repeats the call only when its lease has expired: want not at once")
	}
	if afterLease.observation.result.History.Steps[0].After = 5; !afterLease.isRepeatedAtOnce() {
		t.Error("it repeats the call before the clock moves: want at once")
	}
	if fails.Session = order.Session; !lostReply(twice, fails, again).isRepeatedAtOnce() {
		t.Error("it had sent more over the connection that broke, and repeats the call: want at once")
	}
}

func TestWorkerThatChangesNothingAndNeverExitsHangs(t *testing.T) {
	t.Parallel()
	reads := query("select", history.Reads, replied)
	refused := query("insert", history.Changes, history.Message{Sequence: 1, ErrorCode: "23505"})
	endedByLostreply := history.Operation{Kind: history.Exit, Reply: replied}
	if !lostReply(noProblem, reads, refused, endedByLostreply).doesHang() {
		t.Error("it only reads, is refused, and does not end: want that it hangs")
	}
	again := order
	if again.Session = 2; lostReply(noProblem, again).doesHang() {
		t.Error("it calls again: want that it does not hang")
	}
	ended := lostReply(noProblem)
	ended.observation.result.History.Workers[0].Ending = "exit 0"
	if ended.doesHang() {
		t.Error("it has ended: want that it does not hang")
	}
}

func TestExactlyOnceTrustsTheKeysOfReadyMadeServices(t *testing.T) {
	t.Parallel()
	calls := arrived(history.Call{Name: "pay", Accepted: true}, history.Call{Name: "pay", Accepted: true, Replayed: true})
	r := observation{exactlyOnce: true, calls: map[string][]*history.Operation{"stripe": calls, "shop": calls}}
	for call, want := range map[string]int{"stripe.pay": 1, "shop.pay": 2} {
		if got := r.effects(call); got != want {
			t.Errorf("%s was repeated with the same key: with --exactly-once that counts as %d, want %d", call, got, want)
		}
	}
}

func TestChargedButFailedJobIsLostEvenWithoutLaterCalls(t *testing.T) {
	t.Parallel()
	shop := &trial{jobTable: "orders", jobNoun: "order", loaded: &scenario.System{}}
	shop.baseline.expected = []expectation{
		{call: "shop.charge", wantEffects: 1}, {call: "shop.ship", wantEffects: 1},
		{fact: fact{table: "orders", column: "state"}, wantValues: []any{"paid"}},
	}
	o := &outcome{plannedFault: plannedFault{point: point{event: "shop.charge"}}, baseline: shop.baseline, observation: observation{
		complete: true,
		tables:   map[string]check.Table{"orders": {Columns: []string{"state"}, Rows: [][]any{{"failed"}}}},
		calls:    map[string][]*history.Operation{"shop": arrived(charged)},
	}}
	if got := shop.judge(o, shop.baseline.expected); got.kind != lost {
		t.Errorf("got %+v, want that the job is lost", got)
	}
}

// A crash is a result of a run, whatever its message says. Any other problem means that the run did not finish.
func TestACrashDoesNotMakeARunUnfinished(t *testing.T) {
	t.Parallel()
	r := observation{complete: true}
	r.result.Entries = []report.Entry{{Kind: report.Inconclusive, Text: "it is gone", WorkerEnded: true}}
	if why := r.whyUnfinished(); why != "" {
		t.Errorf("a worker crashed, and the run counts as unfinished: %s", why)
	}
	r.result.Entries = []report.Entry{{Kind: report.Inconclusive, Text: `sql: no row with "ended by itself"`}}
	if r.whyUnfinished() == "" {
		t.Error("a step failed, and the run counts as finished")
	}
}
