package step

import (
	"testing"
	"time"
)

func TestFirstStop(t *testing.T) {
	const minute, hour = time.Minute, time.Hour
	start := time.Date(2030, time.March, 4, 23, 50, 0, 0, time.UTC)
	for _, c := range []struct {
		name                  string
		now, end, begin, want time.Duration
	}{
		{"a jump within an hour", 0, 5 * minute, 0, 5 * minute},
		{"a short jump over midnight", 9 * minute, 11 * minute, 0, 10 * minute},
		{"a long jump", minute, 5 * hour, 0, 10 * minute},
		{"from a full hour to the next", 10 * minute, 5 * hour, 0, 70 * minute},
		{"the last hour of the first day", 23 * hour, 48 * hour, 0, 23*hour + 10*minute},
		{"the second day", 24 * hour, 48 * hour, 0, 48 * hour},
		{"the first day after a late fault", 24 * hour, 48 * hour, 6 * hour, 24*hour + 10*minute},
	} {
		if got := firstStop(start, c.now, c.end, c.begin); got != c.want {
			t.Errorf("%s: stops at %s, want %s", c.name, got, c.want)
		}
	}
}
