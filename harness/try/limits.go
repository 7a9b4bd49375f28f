package try

import (
	"math"
	"os"
	"regexp"
	"runtime"
	"strconv"
	"sync"
	"time"

	"lostreply/harness/timeline"
)

// limits keep runs from taking forever, and from crowding each other out.
type limits struct {
	// Deadline bounds each step: see timeline.Timeline.WithDeadline.
	Deadline time.Duration
	// Parallel is how many runs are made at once.
	Parallel int
}

const (
	// firstDeadline is for programs that have not been measured yet.
	firstDeadline    = 15 * time.Minute
	shortestDeadline = 2 * time.Minute
	// headroom is by how much a run with a fault may exceed what was measured. It may start each program twice at once.
	headroom = 4
)

// meter has the most that the programs have needed in the experiments, and lets runs take turns.
type meter struct {
	mutex sync.Mutex
	needs timeline.Needs
	turns chan struct{} // has an element for each run that is under way
}

func (m *meter) note(needs timeline.Needs) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.needs = timeline.Needs{Wait: max(m.needs.Wait, needs.Wait), Memory: max(m.needs.Memory, needs.Memory)}
}

// deadline is round, so that the saved tests stay the same from one try to the next.
func (m *meter) deadline() time.Duration {
	deadline := shortestDeadline
	for deadline < headroom*m.needs.Wait {
		deadline *= 2
	}
	return deadline
}

// awaitTurn waits until a further run may begin. Call end after it.
func (m *meter) awaitTurn() (end func()) {
	turns := m.turns
	turns <- struct{}{}
	return func() { <-turns }
}

// setLimits sets the limits for the runs from now on. None may be under way.
func (t *runner) setLimits(deadline time.Duration) {
	t.limits = limits{Deadline: deadline, Parallel: t.options.Parallel}
	if t.options.Parallel == 0 {
		t.limits.Parallel = parallelFor(t.meter.needs, runtime.GOMAXPROCS(0), freeMemory())
	}
	t.meter.turns = make(chan struct{}, t.limits.Parallel)
}

// parallelFor returns how many runs fit on a machine with some cores, and some bytes of free memory.
func parallelFor(needs timeline.Needs, cores int, free int64) int {
	const forStores = 256 << 20
	if needs.Wait < 10*time.Second {
		cores++ // a short run also waits, as for its database
	}
	return max(1, min(cores, int(free/(2*needs.Memory+forStores)))) // a fault may start a second worker
}

// freeMemory returns how many bytes programs may take: what the machine has left, or the limit of a container.
func freeMemory() int64 {
	numberIn := func(file, pattern string, unit int64) int64 {
		text, _ := os.ReadFile(file)
		match := regexp.MustCompile(pattern).FindSubmatch(text)
		if match == nil {
			return math.MaxInt64
		}
		number, _ := strconv.ParseInt(string(match[1]), 10, 64)
		return number * unit
	}
	return min(numberIn("/proc/meminfo", `MemAvailable: +(\d+) kB`, 1<<10), numberIn("/sys/fs/cgroup/memory.max", `^(\d+)`, 1))
}
