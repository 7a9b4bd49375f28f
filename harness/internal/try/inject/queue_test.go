package inject

import (
	"slices"
	"testing"
	"time"

	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/verdict"
)

// fault is the wish for the first run of a fault, which has some others of its job before it in its round.
func fault(key string, round planner.Round, rank int) queuedRun {
	return queuedRun{RunRequest: verdict.RunRequest{Key: key, Fault: key}, round: round, rank: rank}
}

var (
	repeat = queuedRun{RunRequest: verdict.RunRequest{Key: "repeat of a finding", Confirm: &verdict.Reproduction{}}}
	weeks  = queuedRun{
		RunRequest: verdict.RunRequest{Key: "32 days", Calibration: &oracle.CalibrationRun{Lasts: 32 * 24 * time.Hour}},
	}
)

func TestOrderOfRuns(t *testing.T) {
	want := []queuedRun{
		repeat,
		fault("at a change", planner.AtChange, 3),
		fault("first charge of job 1", planner.FirstRound, 0),
		fault("first charge of job 2", planner.FirstRound, 0),
		fault("second charge of job 1", planner.FirstRound, 1),
		weeks,
		fault("a mail", planner.LastRound, 0),
	}
	got := []queuedRun{want[6], want[5], want[2], want[4], want[1], want[3], want[0]}
	slices.SortStableFunc(got, byUrgency)
	for i := range want {
		if got[i].Key != want[i].Key {
			t.Errorf("run %d is %q, want %q", i+1, got[i].Key, want[i].Key)
		}
	}
}

func TestWhichRunsWait(t *testing.T) {
	early, late := fault("early", planner.FirstRound, 0), fault("late", planner.LastRound, 0)
	var ofShard config.Options
	ofShard.Shards = 2
	for name, c := range map[string]struct {
		queue           *queue
		wish            queuedRun
		hasFaults, want bool
	}{
		"32 days wait for the calibration":          {&queue{isCalibrating: true}, weeks, false, true},
		"32 days run beside the faults":             {&queue{}, weeks, true, false},
		"but only one at a time":                    {&queue{long: 1}, weeks, true, true},
		"until no fault is left":                    {&queue{long: 1}, weeks, false, false},
		"a first fault runs beside the calibration": {&queue{isCalibrating: true, running: 1}, early, true, false},
		"a later fault does not slow them":          {&queue{isCalibrating: true, running: 1}, late, true, true},
		"four jobs share the first faults": {
			&queue{isCalibrating: true, running: 1, jobs: make([]*jobState, 4)},
			fault("third", planner.FirstRound, 2), true, true,
		},
		"a later fault runs after them": {&queue{running: 1}, late, true, false},
		"a shard waits for its share":   {&queue{isCalibrating: true, options: ofShard}, early, true, true},
	} {
		if got := c.queue.mustWait(c.wish, c.hasFaults); got != c.want {
			t.Errorf("%s: it waits: %t, want %t", name, got, c.want)
		}
	}
}
