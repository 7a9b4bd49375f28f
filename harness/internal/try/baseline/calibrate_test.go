package baseline

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/runs"
	"lostreply/harness/internal/try/verdict"
	"lostreply/harness/scenario"
)

// sameRuns is a fake executor that returns the same result for every run.
type sameRuns struct {
	runs.Executor
	run verdict.Observation
}

func (m sameRuns) Run(
	context.Context, config.Setting, func(*plan.Script), func(*scenario.Scenario),
) (*runs.Observation, error) {
	return &runs.Observation{Observation: m.run}, nil
}

func (sameRuns) Measured() runs.Measurements { return runs.Measurements{Parallel: 1, Cores: 1} }

// Fault runs are compared with fault-free runs. If those fail, the session must stop and suggest a remedy.
func TestAFailureWithoutAFaultStopsTheTry(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	crashed := history.Worker{
		WorkerID: history.WorkerID{Worker: "worker", Incarnation: 1},
		Program:  "worker",
		Ending:   "exit 1",
		Output:   []string{`ERROR: relation "orders" does not exist`},
	}
	for want, run := range map[string]verdict.Observation{
		"did not come to rest":          {Problem: "the worker did not come to rest"},
		"Say how to create your tables": {History: history.History{Workers: []history.Worker{crashed}}},
	} {
		options := config.Options{Log: func(string) {}, Stage: func(string) {}}
		options.Folder = filepath.Join(t.TempDir(), "lostreply-tests")
		options.Flags.Programs = []project.Program{{Name: "worker", Command: "node worker.js"}}
		system, err := config.Open(&options)
		if err != nil {
			t.Fatal(err)
		}
		in := Input{Setting: config.NewSetting(options, system), Executor: sameRuns{run: run}}
		err = Calibrate(t.Context(), in, func([]Job) { t.Errorf("%s: the faults have begun", want) })
		if !errors.As(err, new(project.NeedsInput)) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error that says %q", err, want)
		}
	}
}
