package timeline

import (
	"testing"
	"time"
)

func TestStep(t *testing.T) {
	const s, m, h = time.Second, time.Minute, time.Hour
	for name, row := range map[string]struct {
		pace             Pace
		now, limit, want time.Duration
	}{
		"just after progress":          {Pace{ProgressAt: h}, h + 2*s, Unlimited, s},
		"it grows":                     {Pace{Previous: 30 * s}, 10 * m, Unlimited, m},
		"not beyond the idle time":     {Pace{ProgressAt: h, Previous: 2 * m}, h + 4*m, Unlimited, 2 * m},
		"while work may go on":         {Pace{WorkEnd: 10 * m, Previous: 5 * s}, 9 * m, Unlimited, 5 * s},
		"slowly after that":            {Pace{WorkEnd: 10 * m, Previous: 5 * s}, 10 * m, Unlimited, 10 * s},
		"a limit applies at once":      {Pace{Previous: h}, 5 * h, 5 * s, 5 * s},
		"a limit that is no round one": {Pace{Previous: h}, 5 * h, 7 * m, 5 * m},
		"at most a day":                {Pace{Previous: 24 * h}, 1000 * h, 100 * h, 24 * h},
	} {
		if got := row.pace.Step(row.now, row.limit); got != row.want {
			t.Errorf("%s: the step is %s, want %s", name, got, row.want)
		}
	}
}

func TestADayWithoutProgressTakesFewStepsAndNoneExceedsTheIdleTime(t *testing.T) {
	var pace Pace
	steps := 0
	for now := 2 * time.Second; now < 23*time.Hour; steps++ {
		pace.Previous = pace.Step(now, time.Hour)
		if pace.Previous > now {
			t.Errorf("after %s, the step is %s", now, pace.Previous)
		}
		now = now.Truncate(pace.Previous) + pace.Previous
	}
	if steps > 45 {
		t.Errorf("it takes %d steps", steps)
	}
}
