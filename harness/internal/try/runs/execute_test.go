package runs

import (
	"testing"

	"lostreply/harness/internal/historytest"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/verdict"
)

func TestAnotherJobsReadIsUsualOnlyInARunWithThatJob(t *testing.T) {
	var options config.Options
	options.Folder, options.Flags.Programs = t.TempDir(), []project.Program{{Name: "worker", Command: "true"}}
	system, err := config.Open(&options)
	if err != nil {
		t.Fatal(err)
	}
	b, pl := historytest.New(), &plan.Plan{}
	b.Start("worker").Get("rates.latest", "{}")
	pl.Calibration.Rivals = map[string]oracle.OtherJob{"pay": {Solo: compare.Solo{Baseline: b.History()}}, "ship": {}}
	for rival, isNew := range map[string]bool{"pay": false, "ship": true, "": true} {
		request := verdict.RunRequest{Confirm: &verdict.Reproduction{}}
		request.Confirm.Run.Fault.Judged.Orders = []oracle.CalibrationRun{{With: rival}}
		got := InventedReads(config.NewSetting(options, system), b.History(), pl, rivalIn(pl, request))
		if len(got) != 1 || got[0].IsNew != isNew {
			t.Errorf("with job %q: got %+v, want one read with IsNew=%t", rival, got, isNew)
		}
	}
}
