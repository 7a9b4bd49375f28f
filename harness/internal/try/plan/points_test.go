package plan

import (
	"strings"
	"testing"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/scenario"
)

// queries returns a run with one session. A statement that ends in "…" leaves a transaction open, and one that ends in
// "?" finds no row.
func queries(statements string) (h history.History) {
	for i, each := range strings.Split(statements, "; ") {
		verb, object, _ := strings.Cut(strings.TrimRight(each, "…?"), " ")
		op := &history.Operation{
			ID:      i + 1,
			Kind:    history.Query,
			Command: history.Command{Verb: verb, Object: object},
			Access:  history.Changes,
		}
		op.Request.Sequence = 2*i + 1
		op.Reply = history.Message{
			Sequence:      2*i + 2,
			InTransaction: strings.HasSuffix(each, "…"),
			Idle:          strings.HasSuffix(each, "?"),
		}
		switch verb {
		case "select":
			op.Access = history.Reads
		case history.CommitName:
			op.Names = []string{history.CommitName}
		}
		h.Operations = append(h.Operations, op)
	}
	return h
}

func TestChangesOf(t *testing.T) {
	heartbeats := Heartbeats{Shapes: queries("update workers").Heartbeats()}
	for run, want := range map[string]string{
		"select orders; update orders":            "update orders",
		"update orders?":                          "",
		"update workers; update orders":           "update orders",
		"update orders…; commit":                  "update orders, commit",
		"update workers…; commit":                 "",
		"update workers…; insert ledger…; commit": "insert ledger, commit",
	} {
		var labels []string
		for _, each := range ChangesOf(queries(run), heartbeats) {
			labels = append(labels, each.Label())
		}
		if got := strings.Join(labels, ", "); got != want {
			t.Errorf("%s: the changes are %q, want %q", run, got, want)
		}
	}
}

func TestEventOf(t *testing.T) {
	for _, row := range []struct {
		run, name string
		nth       int
	}{
		{"update orders", "update orders", 1},
		{"update orders; insert ledger; update orders", "update orders", 2},
		{"update orders?; update orders", "update orders", 1},
	} {
		h := queries(row.run)
		if name, nth, _ := eventOf(h, h.Operations[len(h.Operations)-1], false); name != row.name || nth != row.nth {
			t.Errorf("%s: the last is %s#%d, want %s#%d", row.run, name, nth, row.name, row.nth)
		}
	}
}

func TestHowAJobIsAdded(t *testing.T) {
	for _, row := range []struct {
		job      scenario.Job
		requests bool
		want     string
	}{
		{scenario.Job{}, false, "start"},
		{scenario.Job{SQL: "insert into orders default values"}, false, "sql start"},
		{scenario.Job{Command: text("./enqueue")}, false, "run start"},
		{scenario.Job{SQL: "insert into users default values", Command: text("curl localhost")}, true, "sql start wait start"},
	} {
		s := Script{Job: NewJob(Unnamed, row.job, []string{"worker"})}
		s.Job.Requests = row.requests
		s.Open(1)
		var kinds []string
		for _, each := range s.Steps {
			kinds = append(kinds, each.Kind)
		}
		if got := strings.Join(kinds, " "); got != row.want {
			t.Errorf("%+v: the steps are %q, want %q", row.job, got, row.want)
		}
	}
}

func TestUpkeep(t *testing.T) {
	read := func(path string, at time.Duration) *history.Operation {
		return &history.Operation{
			Kind:    history.ServiceCall,
			Command: history.Command{Verb: "GET", Object: path},
			Request: history.Message{Time: at},
		}
	}
	pl := Plan{Job: NewJob(Unnamed, scenario.Job{Command: text("./enqueue")}, []string{"worker"})}
	without := oracle.CalibrationData{}
	without.Start.Operations = []*history.Operation{read("/rates", 0), read("/updates", 3*time.Hour)}
	for op, want := range map[*history.Operation]bool{
		read("/updates", 9*time.Hour): true, read("/updates", time.Second): false, read("/rates", 9*time.Hour): false,
	} {
		if got := pl.isUpkeep(op, without); got != want {
			t.Errorf("%s after %s: upkeep is %v", op.Label(), op.Request.Time, got)
		}
	}
}

func TestAChargeIsTheJobsIfItHasAValueThatNoTimerSends(t *testing.T) {
	t.Parallel()
	charge := func(customer string) *history.Operation {
		return &history.Operation{
			Kind:    history.ServiceCall,
			Access:  history.Changes,
			Command: history.Command{Verb: "POST", Object: "/charges"},
			Call:    &history.Call{Fields: map[string]any{"customer": customer}},
		}
	}
	rent, order := charge("cus_R7"), charge("cus_P3")
	var e oracle.CalibrationData
	e.Job, e.Restart.Operations = "insert into orders values ('cus_P3', 'cus_R7')", []*history.Operation{rent}
	e.Baseline.Operations = []*history.Operation{rent, order}
	heartbeats := NewJob(Unnamed, scenario.Job{SQL: e.Job}, []string{"worker"}).HeartbeatsIn(e)
	if !heartbeats.Has(rent) || heartbeats.Has(order) {
		t.Errorf("the rent is a timer's: %t, and the order's charge: %t", heartbeats.Has(rent), heartbeats.Has(order))
	}
}

func TestAQueryTouchesATableThroughViews(t *testing.T) {
	t.Parallel()
	views := map[string][]string{"entries": {"payouts"}, "balances": {"entries"}, "names": {"users"}}
	touchesPayouts := (&Plan{Calibration: oracle.CalibrationData{Views: views}}).touching(resource{name: "payouts"})
	for query, want := range map[string]bool{"select payouts": true, "select balances": true, "select names": false} {
		if got := touchesPayouts(queries(query).Operations[0]); got != want {
			t.Errorf("%s touches payouts: %t, want %t", query, got, want)
		}
	}
}
