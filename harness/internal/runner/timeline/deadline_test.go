package timeline

import (
	"testing"
	"time"

	"lostreply/harness/internal/sandbox/process"
)

// Each row is the next look at the programs, a second after the last.
func TestADeadlineCountsCPUTimeWhileProgramsWork(t *testing.T) {
	const ms = time.Millisecond
	line := Real(0, Limits{})
	spend, before := line.stopwatch(time.Hour), time.Duration(0)
	for _, row := range []struct {
		name  string
		usage process.Usage
		want  time.Duration
	}{
		{"the first look", process.Usage{CPU: 300 * ms, IsWorking: true}, 1000 * ms},
		{"a busy machine", process.Usage{CPU: 500 * ms, IsWorking: true}, 200 * ms},
		{"several cores", process.Usage{CPU: 4000 * ms, IsWorking: true}, 1000 * ms},
		{"all sleep", process.Usage{CPU: 4010 * ms}, 1000 * ms},
		{"a worker has ended", process.Usage{CPU: 100 * ms, IsWorking: true}, 0},
	} {
		line.Usage = func() process.Usage { return row.usage }
		spent := spend(time.Second)
		if spent-before != row.want {
			t.Errorf("%s: the second counts as %s, want %s", row.name, spent-before, row.want)
		}
		before = spent
	}
	if got := line.Needs().Wait; got != before {
		t.Errorf("the longest wait is %s, want %s", got, before)
	}
}
