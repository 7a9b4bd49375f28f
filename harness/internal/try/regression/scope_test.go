package regression

import (
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

func TestSelects(t *testing.T) {
	pl, requests := &plan.Plan{}, map[string]*planner.ClientRequest{}
	for _, path := range []string{"/cart", "/pay", "/thanks"} {
		requests[path] = &planner.ClientRequest{
			Operation: &history.Operation{Command: history.Command{Verb: "POST", Object: path}},
		}
		pl.Requests = append(pl.Requests, requests[path])
	}
	for _, c := range []struct {
		why, from, kind, at string
		want                bool
	}{
		{"its request", "POST /pay", "killed", "/pay", true},
		{"a later request", "POST /pay", "killed", "/thanks", true},
		{"background work", "POST /pay", "killed", "", true},
		{"a run without a fault", "POST /pay", "", "", true},
		{"an earlier request", "POST /pay", "killed", "/cart", false},
		{"another kind", "POST /pay", "outage", "/pay", false},
		{"its request was renamed", "POST /charge", "killed", "/cart", true},
	} {
		test := &scenario.Finding{Request: c.from, Faults: []string{"killed"}}
		p := plan.Planned{Fault: planner.Fault{Name: c.kind}}
		p.ClientRequest = requests[c.at]
		if got := Selects(test, pl, p); got != c.want {
			t.Errorf("%s: selected is %t, want %t", c.why, got, c.want)
		}
	}
}

func TestAnExtendedTestLosesNothing(t *testing.T) {
	old := scenario.Finding{Request: "POST /pay", Faults: []string{"killed"}, Anomalies: []string{"pay: more"}}
	yaml.Set(&old.Baseline, "pay", 1)
	fresh := scenario.Finding{Request: "POST /cart", Faults: []string{"outage"}, Anomalies: []string{"mail: more"}}
	both := extended(old, fresh)
	if count, _ := yaml.Get(both.Baseline, "pay"); count != 1 || !includes(both, old) || !includes(both, fresh) {
		t.Errorf("%+v lacks a part of %+v or %+v", both, old, fresh)
	}
	if includes(old, fresh) {
		t.Error("a new kind of fault is not added")
	}
}
