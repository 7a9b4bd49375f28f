package runner

import (
	"cmp"
	"context"
	"math"
	"os"
	"regexp"
	"strconv"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"lostreply/harness/internal/runner/timeline"
)

// Limiter limits how many runs execute at once, by the machine's cores and memory. All runs of a process must share
// one. It is safe for concurrent use.
type Limiter struct {
	given    int // the value of --parallel, or 0
	cores    int
	free     int64 // bytes of free memory before the first run
	capacity *semaphore.Weighted

	mutex sync.Mutex
	needs timeline.Needs
}

// totalWeight is the capacity of the semaphore. It is divisible by every number up to 16.
const totalWeight = 720720

// NewLimiter returns a limiter that allows parallel runs at once. 0 derives that number from the cores, the free
// memory, and what Note has reported.
func NewLimiter(parallel, cores int) *Limiter {
	return &Limiter{
		given: parallel, cores: cores, free: freeMemory(), capacity: semaphore.NewWeighted(totalWeight),
	}
}

// Note reports what the programs of a run have needed. The limit suits the most demanding run so far.
func (l *Limiter) Note(needs timeline.Needs) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.needs = l.needs.Max(needs)
}

// Cores returns the number of CPU cores that the runs can use.
func (l *Limiter) Cores() int { return l.cores }

// Parallel returns the present limit.
func (l *Limiter) Parallel() int {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return cmp.Or(l.given, parallelFor(l.needs, l.cores, l.free))
}

// Acquire blocks until another run may start, in FIFO order. Call release when the run has finished.
func (l *Limiter) Acquire() (release func()) {
	share := int64(totalWeight / l.Parallel())
	_ = l.capacity.Acquire(context.Background(), share) // cannot fail: the context is never canceled
	return func() { l.capacity.Release(share) }
}

// parallelFor returns how many concurrent runs fit on a machine with the given cores and bytes of free memory.
func parallelFor(needs timeline.Needs, cores int, free int64) int {
	const forStores = 256 << 20
	if needs.Wait < 10*time.Second {
		cores++ // short runs spend part of their time waiting, for example for the database
	}
	return max(1, min(cores, int(free/(2*needs.Memory+forStores)))) // a fault may start a second worker
}

// freeMemory returns the available memory in bytes, capped by the container's limit.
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
	return min(
		numberIn("/proc/meminfo", `MemAvailable: +(\d+) kB`, 1<<10),
		numberIn("/sys/fs/cgroup/memory.max", `^(\d+)`, 1),
	)
}
