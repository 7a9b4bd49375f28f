package runner

import (
	"testing"
	"time"

	"lostreply/harness/internal/runner/timeline"
)

func TestParallelFor(t *testing.T) {
	const gb = 1 << 30
	for _, row := range []struct {
		needs timeline.Needs
		free  int64
		want  int
	}{
		{timeline.Needs{Memory: gb / 10}, 16 * gb, 5},
		{timeline.Needs{Wait: 150 * time.Second, Memory: gb}, 16 * gb, 4},
		{timeline.Needs{Wait: 20 * time.Second, Memory: 2 * gb}, 9 * gb, 2},
		{timeline.Needs{Memory: 8 * gb}, 4 * gb, 1},
	} {
		if got := parallelFor(row.needs, 4, row.free); got != row.want {
			t.Errorf("%+v: %d runs at once, want %d", row.needs, got, row.want)
		}
	}
}
