package plan

import (
	"strings"
	"testing"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/scenario"
)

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
		s := NewScript(NewJob(Unnamed, row.job, []string{"worker"}))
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
		verb, table, _ := strings.Cut(query, " ")
		op := history.Operation{Kind: history.Query, Command: history.Command{Verb: verb, Object: table}}
		if got := touchesPayouts(&op); got != want {
			t.Errorf("%s touches payouts: %t, want %t", query, got, want)
		}
	}
}
