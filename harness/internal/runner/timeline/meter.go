package timeline

import (
	"maps"
	"sync"
	"time"

	"lostreply/harness/realtime"
)

// Spending is the real time that a run has spent on the starts of its programs, and on what their timers have woken.
type Spending struct {
	Starts map[string]time.Duration // by program
	Timers time.Duration
}

// Meter measures the Spending of a run. A start lasts until the next request, the next start or the next idle moment. It is
// safe for concurrent use.
type Meter struct {
	mutex    sync.Mutex
	spent    Spending
	starting string
	since    time.Time
}

// BeginStart notes that a program starts. An empty name only ends the current start.
func (m *Meter) BeginStart(program string) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if m.spent.Starts == nil {
		m.spent.Starts = map[string]time.Duration{}
	}
	if m.starting != "" {
		m.spent.Starts[m.starting] += realtime.Since(m.since)
	}
	m.starting, m.since = program, realtime.Now()
}

// EndStart notes that no program is starting.
func (m *Meter) EndStart() { m.BeginStart("") }

func (m *Meter) addTimers(length time.Duration) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.spent.Timers += length
}

// Read returns the spending so far.
func (m *Meter) Read() Spending {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return Spending{maps.Clone(m.spent.Starts), m.spent.Timers}
}
