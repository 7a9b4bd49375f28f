package plan

import (
	"testing"
	"time"

	"lostreply/harness/history"
)

func TestLongestWork(t *testing.T) {
	seconds := func(all ...int) (times []time.Duration) {
		for _, each := range all {
			times = append(times, time.Duration(each)*time.Second)
		}
		return times
	}
	longStep := history.ClockSteps{}.With(200*time.Second, 260*time.Second)
	for name, row := range map[string]struct {
		inputs, work []time.Duration
		steps        history.ClockSteps
		want         time.Duration
	}{
		"no work":                          {seconds(0), nil, nil, 0},
		"a silent job":                     {seconds(0), seconds(0, 90), nil, 90 * time.Second},
		"two short jobs, minutes apart":    {seconds(0, 300), seconds(1, 302), nil, 2 * time.Second},
		"an input during a job":            {seconds(0, 70), seconds(0, 30, 60, 90), nil, 90 * time.Second},
		"a timer during an advance":        {seconds(0), seconds(0, 3600, 3620), nil, 20 * time.Second},
		"a job that outlasts small steps":  {seconds(0), seconds(0, 900, 1800), nil, 30 * time.Minute},
		"work that a long step has parted": {seconds(0), seconds(10, 260, 280), longStep, 20 * time.Second},
	} {
		if got := longestWork(row.inputs, row.work, row.steps); got != row.want {
			t.Errorf("%s: got %s, want %s", name, got, row.want)
		}
	}
}
