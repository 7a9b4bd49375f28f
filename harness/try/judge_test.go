package try

import (
	"testing"

	"lostreply/fakes"
	"lostreply/harness/check"
	"lostreply/harness/fault"
	"lostreply/harness/report"
	"lostreply/harness/report/story"
	"lostreply/harness/scenario"
)

// ordered has the events of a worker that sends an order, up to the lost reply.
var ordered = []fault.Event{
	{Worker: "w", Incarnation: 1, Kind: fault.Call, Phase: fault.Request, Label: "POST /orders"},
	{Worker: "w", Incarnation: 1, Kind: fault.Call, Phase: fault.Reply, Label: "POST /orders"},
}

func lostReply(kind kind, after ...fault.Event) *outcome {
	o := &outcome{verdict: verdict{kind: kind}, baseline: baseline{ended: []string{"w"}}, plannedFault: plannedFault{
		point: point{worker: "w", event: "POST /orders", nth: 1}, faultType: faultType{phase: fault.Reply, steps: sever},
	}}
	o.observation.result = report.Result{
		History: append(ordered[:2:2], after...),
		Workers: []report.Worker{{Name: "w", Incarnation: 1}},
		Entries: []report.Entry{{Kind: report.Held}},
	}
	return o
}

// TestCompare has an example of each rule. The worker charges an order at a shop, and then marks it as paid.
func TestCompare(t *testing.T) {
	t.Parallel()
	orders := func(states ...any) observation {
		table := check.Table{Columns: []string{"state"}}
		for _, state := range states {
			table.Rows = append(table.Rows, []any{state})
		}
		return observation{tables: map[string]check.Table{"orders": table}, calls: map[string][]fakes.Record{}}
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
			after.calls["shop"] = append(after.calls["shop"], fakes.Record{Call: "charge", Accepted: true})
		}
		if got := shop.compare(&after, "shop.charge", shop.baseline.expected); got != each.want {
			t.Errorf("%s: got %+v, want %+v", name, got, each.want)
		}
	}
}

func TestImmediateRetryIsDetected(t *testing.T) {
	t.Parallel()
	emptyPoll := fault.Event{
		Worker: "w", Incarnation: 1, Kind: fault.Query, Phase: fault.Reply, Label: "select jobs", Idle: true,
	}
	fails := fault.Event{Worker: "w", Incarnation: 1, Kind: fault.Query, Phase: fault.Request, Label: "update jobs"}
	if !lostReply(twice, emptyPoll, ordered[0]).isRepeatedAtOnce() {
		t.Error("it repeats the call after an empty poll: want at once")
	}
	if lostReply(twice, fails, ordered[0]).isRepeatedAtOnce() {
		t.Error("it repeats the call after it saved that it failed: want not at once")
	}
	afterLease := lostReply(twice, emptyPoll, ordered[0])
	for i := range afterLease.observation.result.History {
		afterLease.observation.result.History[i].Sequence = i + 1
	}
	if afterLease.observation.result.Steps = []story.Step{{Kind: "advance", After: 3}}; afterLease.isRepeatedAtOnce() {
		t.Error("it repeats the call only when its lease has expired: want not at once")
	}
	if afterLease.observation.result.Steps[0].After = 4; !afterLease.isRepeatedAtOnce() {
		t.Error("it repeats the call before the clock moves: want at once")
	}
	oneConnection := lostReply(twice, fails, ordered[0])
	for i := range oneConnection.observation.result.History[:3] {
		oneConnection.observation.result.History[i].Session = 7
	}
	if !oneConnection.isRepeatedAtOnce() {
		t.Error("it had sent more over the connection that broke, and repeats the call: want at once")
	}
}

func TestWorkerThatChangesNothingAndNeverExitsHangs(t *testing.T) {
	t.Parallel()
	reads := fault.Event{
		Worker: "w", Incarnation: 1, Kind: fault.Query, Phase: fault.Request, Label: "select jobs", Access: fault.Reads,
	}
	inserts := fault.Event{Worker: "w", Incarnation: 1, Kind: fault.Query, Phase: fault.Request, Label: "insert steps"}
	refused := inserts
	refused.Phase, refused.ErrorCode = fault.Reply, "23505"
	endedByLostreply := fault.Event{Worker: "w", Incarnation: 1, Kind: fault.Exit, Phase: fault.Reply, Label: "exit"}
	if !lostReply(noProblem, reads, inserts, refused, endedByLostreply).doesHang() {
		t.Error("it only reads, is refused, and does not end: want that it hangs")
	}
	if lostReply(noProblem, ordered...).doesHang() {
		t.Error("it calls again: want that it does not hang")
	}
	ended := lostReply(noProblem)
	ended.observation.result.Workers[0].Ending = "exit 0"
	if ended.doesHang() {
		t.Error("it has ended: want that it does not hang")
	}
}

func TestExactlyOnceTrustsTheKeysOfReadyMadeServices(t *testing.T) {
	t.Parallel()
	calls := []fakes.Record{{Call: "pay", Accepted: true}, {Call: "pay", Accepted: true, Replayed: true}}
	r := observation{exactlyOnce: true, calls: map[string][]fakes.Record{"stripe": calls, "shop": calls}}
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
		calls:    map[string][]fakes.Record{"shop": {{Call: "charge", Accepted: true}}},
	}}
	if got := shop.judge(o, shop.baseline.expected); got.kind != lost {
		t.Errorf("got %+v, want that the job is lost", got)
	}
}
