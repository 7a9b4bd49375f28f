package timeline

import (
	"sync"
	"time"

	"lostreply/harness/history"
)

// Throttle slows down a worker that busy-polls. Such a worker never blocks, so virtual time would never advance. Once
// its recent queries are all repetitions, each further poll is delayed a little longer than the last.
type Throttle struct {
	Start   time.Time // of the run
	mutex   sync.Mutex
	workers map[history.WorkerID]*burst
}

// burst is a series of queries of one worker, without a pause between them.
type burst struct {
	at      time.Duration // of the last reply
	polls   int
	texts   map[string]bool // of the queries after the first freeQueries polls, with their replies
	repeats int             // how many of the last queries were repeats
	poll    history.Command // the last of them that found nothing
	delay   time.Duration   // for that
}

const (
	freeQueries   = 100
	maxTexts      = 1000 // a burst with more is not a loop of polls
	minDelay      = time.Millisecond
	maxDelay      = time.Second
	growthDivisor = 10
)

// Observe records a reply. A query counts as a poll if it found nothing, or if it failed, as in a retry loop. If
// countsReads is true, any read counts too; otherwise reads are assumed to be part of a finite batch.
func (th *Throttle) Observe(e history.Event, countsReads bool) {
	th.mutex.Lock()
	defer th.mutex.Unlock()
	if th.workers == nil {
		th.workers = map[history.WorkerID]*burst{}
	}
	b := th.workers[e.WorkerID]
	// A poll that blocks is a pause. But the time that a server takes to refuse is none: MongoDB needs a millisecond or
	// more.
	resumed := e.Time
	if e.ErrorCode != "" {
		resumed = e.Request.Time
	}
	if b == nil || resumed > b.at+b.delay+minDelay || len(b.texts) > maxTexts {
		b = &burst{}
		th.workers[e.WorkerID] = b
	}
	isPoll := e.Idle || e.ErrorCode != "" || countsReads && e.Access >= history.Locks && e.Access != history.Begins
	b.at = e.Time
	if b.polls <= freeQueries {
		if isPoll {
			b.polls++
		}
		return
	}
	if b.texts == nil {
		b.texts = map[string]bool{}
	}
	text := withoutTimes(e, th.Start)
	_, hasText := e.Request.Content()
	if !b.texts[text] || !e.Idle && e.MayChange() && (!hasText || e.Kind != history.Query) { // it may be at work
		b.texts[text], b.repeats, b.delay = true, 0, 0
		return
	}
	b.repeats++
	if b.repeats > freeQueries && isPoll && (b.delay == 0 || b.poll == e.Command) {
		b.poll, b.delay = e.Command, min(max(b.delay+b.delay/growthDivisor, minDelay), maxDelay)
	}
}

// DelayOf returns how long a request must wait.
func (th *Throttle) DelayOf(op *history.Operation) time.Duration {
	th.mutex.Lock()
	defer th.mutex.Unlock()
	if b := th.workers[op.WorkerID]; b != nil && b.poll == op.Command {
		return b.delay
	}
	return 0
}
