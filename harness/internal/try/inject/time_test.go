package inject

import (
	"testing"
	"time"

	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/internal/try/runs"
)

func TestTheRestIsEstimatedAtThePaceOfTheTry(t *testing.T) {
	began := time.Unix(1e9, 0)
	timeUp := began.Add(15 * time.Minute)
	const fromBaseline = time.Minute
	for name, c := range map[string]struct {
		queue *queue
		want  time.Duration
	}{
		"150 faults took 15 minutes": {&queue{firstBegan: began, timeUp: timeUp, finished: 150}, 10 * time.Minute},
		"3 faults tell nothing":      {&queue{firstBegan: began, timeUp: timeUp, finished: 3}, fromBaseline},
		"the time has not run out":   {&queue{firstBegan: began, finished: 150}, fromBaseline},
	} {
		j := jobState{
			executor: runs.NewRunner(nil, runner.NewLimiter(2, 2)),
			remarks:  render.Remarks{Extra: 100, TimeForRest: fromBaseline},
		}
		if got := j.withTimeLimit(c.queue.pace()).TimeForRest; got != c.want {
			t.Errorf("%s: 100 more take %s, want %s", name, got, c.want)
		}
	}
}
