package redis

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"lostreply/harness/internal/store"
)

// manualTime rings its alarms when a test moves it.
type manualTime struct {
	store.Time
	now    time.Time
	alarms map[time.Time]func()
}

func (m *manualTime) Now() time.Time { return m.now }

func (m *manualTime) After(length time.Duration, ring func()) (stop func() bool) {
	at := m.now.Add(length)
	m.alarms[at] = ring
	return func() bool { delete(m.alarms, at); return true }
}

func (m *manualTime) pass(length time.Duration) {
	for end := m.now.Add(length); m.now.Before(end); {
		if m.now = m.now.Add(tick); m.alarms[m.now] != nil {
			m.alarms[m.now]()
		}
	}
}

func TestTicksAreSlowOnlyIfNoWorkerCanTell(t *testing.T) {
	const slow, fast = "CONFIG SET hz 1", "CONFIG SET hz 10"
	for _, c := range []struct {
		name, steps string // commands, and durations that pass
		want        []string
	}{
		{"just after the start", "GET a|1s|GET a", nil},
		{"later", "GET a|6s|GET a|6s|GET a", []string{slow}},
		{"a long wait", "GET a|6s|BZPOPMIN a 5|5.1s", []string{slow, "PING"}},
		{"a long wait with fast ticks", "BZPOPMIN a 3|3.1s", nil},
		{"an endless wait", "GET a|6s|BLPOP a 0|6s", []string{slow}},
		{"short waits", "BLPOP a 2|2.1s|BLPOP a 2|2.1s|XREAD BLOCK 2000 STREAMS a $|2.1s|BLPOP a 2|2.1s", nil},
		{"a short wait with slow ticks", "GET a|6s|GET a|BLPOP a 0.2|300ms|6s|GET a", []string{slow, fast, "PING", slow}},
		{"expiry events", "SUBSCRIBE news __keyevent@0__:expired|6s|GET a", nil},
		{"expiry events by a pattern", "PSUBSCRIBE *:expired|6s|GET a", nil},
		{"expiry events later", "GET a|6s|GET a|PSUBSCRIBE __key*|6s|GET a", []string{slow, fast, "SCAN 0 COUNT 1000000"}},
		{"a client's cache", "CLIENT TRACKING on|6s|GET a", nil},
		{"other channels", "SUBSCRIBE news|PSUBSCRIBE news.*|6s|GET a", []string{slow}},
	} {
		var sent []string
		clock := &manualTime{now: time.Unix(0, 0), alarms: map[time.Time]func(){}}
		do := func(_ context.Context, command ...string) (any, error) {
			sent = append(sent, strings.Join(command, " "))
			return "OK", nil
		}
		conn := (&Wire{time: clock, ticker: &ticker{time: clock, do: do}}).Connection()
		for step := range strings.SplitSeq(c.steps, "|") {
			if length, err := time.ParseDuration(step); err == nil {
				clock.pass(length)
			} else if _, _, err := conn.Request(encodeCommand(strings.Fields(step)...)); err != nil {
				t.Fatal(err)
			}
		}
		if sent = slices.Compact(sent); !slices.Equal(sent, c.want) {
			t.Errorf("%s: the server got %q, want %q", c.name, sent, c.want)
		}
	}
}
