package try

import (
	"strings"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// The worker marks an order, then sends a mail through a service with no built-in fake.
func TestWhy(t *testing.T) {
	t.Parallel()
	var mail scenario.Service
	mail.Calls.Entries = []yaml.Entry[scenario.Call]{{Name: "send"}}
	shop := &trial{jobNoun: "order", loaded: &scenario.System{}}
	shop.loaded.Services.Entries = []yaml.Entry[scenario.Service]{{Name: "mail", Value: mail}}
	atCall := point{event: "mail.send", isCall: true}
	atUpdate := point{event: "update orders"}
	slow := faultType{phase: history.Request, steps: startSecondWorker, twoWorkers: true}
	kill := faultType{steps: killAndRestart, kills: true}
	for name, each := range map[string]struct {
		plannedFault plannedFault
		kind         kind
		second       string // the worker that sends the second mail
		want         string
	}{
		"the call is lost": {plannedFault{atCall, faultType{steps: sever}}, lost, "", "the call failed"},
		"the update is lost": {plannedFault{atUpdate, faultType{steps: sever}}, lost, "",
			"nothing in the database shows that the call is still pending"},
		"killed after the call": {plannedFault{atCall, kill}, twice, "w", "nothing tells mail"},
		"two workers":           {plannedFault{atCall, slow}, twice, "w-2", "both workers took the same order"},
		"one that timed out":    {plannedFault{atCall, slow}, twice, "w", "nothing tells mail"},
		"a later one":           {plannedFault{atCall, faultType{steps: sever}}, twice, "w-new", "nothing tells mail"},
	} {
		o := &outcome{plannedFault: each.plannedFault, verdict: verdict{kind: each.kind, subject: "mail.send"}}
		if each.kind == twice {
			calls := arrived(history.Call{Name: "send", Accepted: true}, history.Call{Name: "send", Accepted: true})
			calls[0].Worker, calls[1].Worker = "w", each.second
			o.observation.calls = map[string][]*history.Operation{"mail": calls}
		}
		if why, _ := shop.explain(o); !strings.Contains(why, each.want) {
			t.Errorf("%s: it says %q, want %q", name, why, each.want)
		}
	}
}
