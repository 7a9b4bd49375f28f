package virtual

import "testing"

func TestALateTimerCountsItsMissedPeriods(t *testing.T) {
	for _, row := range []struct{ period, now, expirations, next int64 }{
		{period: 0, now: 250, expirations: 1, next: 100},
		{period: 100, now: 100, expirations: 1, next: 200},
		{period: 100, now: 199, expirations: 1, next: 200},
		{period: 100, now: 450, expirations: 4, next: 500},
	} {
		var fired int64
		ti := timer{owner: &process{tracer: &tracer{}}, deadline: 100, period: row.period, fire: func(n int64) { fired = n }}
		ti.expire(row.now)
		if fired != row.expirations || ti.deadline != row.next || ti.armed != (row.period > 0) {
			t.Errorf("%+v: it has expired %d times, and is next due at %d", row, fired, ti.deadline)
		}
	}
}
