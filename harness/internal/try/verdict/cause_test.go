package verdict

import (
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/try/diagnose"
)

func TestADuplicateRequestIsBlamedOnItsReceiver(t *testing.T) {
	t.Parallel()
	client, worker := history.WorkerID{Worker: "job"}, history.WorkerID{Worker: "worker"}
	var o Outcome
	o.History.Workers = []history.Worker{
		{WorkerID: history.WorkerID{Worker: "api"}, Program: "api"},
		{WorkerID: worker, Program: "worker"},
	}
	o.History.Operations = []*history.Operation{
		{ID: 1, WorkerID: client, To: "api", Sending: 1},
		{ID: 2, WorkerID: client, To: "api", Sending: 1},
		{ID: 3, WorkerID: worker, To: "smtp"},
	}
	var d decider
	d.Calibration.Start.Workers = o.History.Workers
	for request, want := range map[int]string{1: "worker", 2: "api"} {
		shown := diagnose.Diagnosis{Operations: []int{3, request}}
		if got := d.programOf(o, oracle.Anomaly{Kind: oracle.Twice}, shown); got != want {
			t.Errorf("with copy %d: got %q, want %q", request, got, want)
		}
	}
}
