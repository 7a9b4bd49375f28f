package runs

import (
	"testing"
	"time"

	"lostreply/harness/internal/runner/timeline"
)

func TestDeadline(t *testing.T) {
	for wait, want := range map[time.Duration]time.Duration{
		0: 2 * time.Minute, 20 * time.Second: 2 * time.Minute, 150 * time.Second: 16 * time.Minute,
	} {
		if got := (&meter{needs: timeline.Needs{Wait: wait}}).deadline(); got != want {
			t.Errorf("after a wait of %s, the deadline is %s, want %s", wait, got, want)
		}
	}
}
