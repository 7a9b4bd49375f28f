package outbox

import (
	"testing"
	"time"
)

func TestEachRestIsTwiceTheLastUpToTheLongest(t *testing.T) {
	settings := Settings{RetryDelay: time.Hour, MaxDelay: 3 * time.Hour}
	for failures, want := range []time.Duration{1: time.Hour, 2: 2 * time.Hour, 3: 3 * time.Hour, 99: 3 * time.Hour} {
		if got := settings.delay(failures); want > 0 && got != want {
			t.Errorf("after %d failures: %s, want %s", failures, got, want)
		}
	}
}
