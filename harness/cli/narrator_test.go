package cli

import (
	"strings"
	"testing"
	"time"

	"lostreply/harness/internal/try/config"
)

func TestALogIsNeverSilentForLong(t *testing.T) {
	var log strings.Builder
	var now time.Time
	n := &narrator{out: &log, errOut: &log, now: func() time.Time { return now }}
	pass := func(seconds int) {
		for range seconds {
			now = now.Add(time.Second)
			n.tick(false)
		}
	}
	n.setStage("running without a job")
	n.setWait("worker to start")
	pass(20)
	n.say("trying 10 faults")
	n.progress(config.Progress{Planned: 10})
	pass(20)
	n.progress(config.Progress{Done: 2, Planned: 10})
	n.setWait("the event commit")
	pass(10)
	const want = ` 15 s  running without a job, waiting for worker to start
 20 s  trying 10 faults
 35 s  0 of 10 faults done, waiting for worker to start
 50 s  2 of 10 faults done, waiting for the event commit
`
	if log.String() != want {
		t.Errorf("the log is:\n%s", &log)
	}
}

func TestTheEstimateExcludesCalibrationAndRespectsTheTimeLimit(t *testing.T) {
	var now time.Time
	n := &narrator{stage: "confirming", now: func() time.Time { return now }}
	minute := func(count int) time.Time { return time.Time{}.Add(time.Duration(count) * time.Minute) }
	for i, step := range []struct {
		progress config.Progress
		want     string
	}{ // one step per minute
		{config.Progress{Planned: 30, IsCalibrating: true}, "0 of 30+ faults done"},
		{config.Progress{Done: 12, Planned: 30, IsCalibrating: true}, "12 of 30+ faults done"},
		{config.Progress{Done: 40, Planned: 90}, "40 of 90 faults done"},
		{config.Progress{Done: 41, Planned: 90, Deadline: minute(9)}, "41 of 90 faults done, --time ends in 6m0s"},
		{config.Progress{Done: 50, Planned: 90}, "50 of 90 faults done, about 8 min left"},
		{config.Progress{Done: 55, Planned: 90, Deadline: minute(60)}, "55 of 90 faults done, about 7 min left"},
		{config.Progress{Done: 60, Planned: 90, Deadline: minute(7)}, "60 of 90 faults done, --time ends in 1m0s"},
		{
			config.Progress{Done: 65, Planned: 90, Deadline: minute(7)},
			"65 of 90 faults done, --time ran out, finishing up",
		},
		{config.Progress{Done: 89, Planned: 90}, "89 of 90 faults done, under a minute left"},
		{config.Progress{Done: 90, Planned: 90}, "confirming"},
	} {
		now = minute(i)
		n.progress(step.progress)
		if got := n.status(); got != step.want {
			t.Errorf("minute %d: got %q, want %q", i, got, step.want)
		}
	}
}
