package baseline

import (
	"testing"

	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/runs"
	"lostreply/harness/scenario"
)

func TestAnEarlyRunCountsOnlyIfItsAssumptionsHold(t *testing.T) {
	var options config.Options
	options.Folder, options.Flags.Programs = t.TempDir(), []project.Program{{Name: "worker", Command: "true"}}
	options.Flags.Ignore = scenario.Places{{Host: "statsd", Port: 8125}}
	system, err := config.Open(&options)
	if err != nil {
		t.Fatal(err)
	}
	for name, row := range map[string]struct {
		early  earlyRun
		counts bool
	}{
		"the idle run is refused too": {earlyRun{ignored: system.Loaded().Ignore}, true},
		"only the job is refused":     {earlyRun{ignored: scenario.Places{{Host: "ledger", Port: 9}}}, false},
		"the job has another mode":    {earlyRun{job: plan.Job{IsSlow: true}}, false},
	} {
		row.early.Observation = &runs.Observation{}
		c := &calibrator{system: system, early: &row.early}
		if got := c.takeEarlyRun() != nil; got != row.counts {
			t.Errorf("%s: counts = %t", name, got)
		}
	}
}
