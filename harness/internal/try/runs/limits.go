package runs

import (
	"sync"
	"time"

	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/timeline"
)

// This file limits the duration of runs.

const (
	shortestDeadline = 2 * time.Minute
	// headroom is the factor by which a fault run may exceed the wait measured during calibration. Such a run may start
	// two instances of each program.
	headroom = 4
)

// meter tracks the programs' peak wait time and memory during calibration.
type meter struct {
	limiter *runner.Limiter

	mutex sync.Mutex
	needs timeline.Needs
}

func (m *meter) measured() timeline.Needs {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return m.needs
}

func (m *meter) note(needs timeline.Needs) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.needs = m.needs.Max(needs)
	m.limiter.Note(needs)
}

// deadline returns the real-time limit for one step. It grows by doubling, so that generated scenarios stay the same
// across sessions.
func (m *meter) deadline() time.Duration {
	deadline := shortestDeadline
	for deadline < headroom*m.measured().Wait {
		deadline *= 2
	}
	return deadline
}
