package timeline

import (
	"maps"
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
	queries int             // after the first freeQueries polls
	texts   map[string]int  // of those queries, with their replies: the number of the last one
	repeats int             // how many of the last queries were repeats
	poll    history.Command // the last of them that found nothing
	delay   time.Duration   // for that
	held    int             // how many requests are in Hold
	free    int             // how many queries need not wait: see resume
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
	if b != nil && b.held > 0 && b.endsBefore(resumed) {
		b.resume(resumed)
	}
	if b == nil || b.endsBefore(resumed) || len(b.texts) > maxTexts {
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
		b.texts = map[string]int{}
	}
	text := withoutTimes(e, th.Start)
	_, hasText := e.Request.Content()
	isNew := b.texts[text] == 0
	b.queries++
	b.texts[text] = b.queries
	if isNew || !e.Idle && e.MayChange() && (!hasText || e.Kind != history.Query) { // it may be at work
		b.repeats, b.delay, b.free = 0, 0, 0
		return
	}
	b.repeats, b.free = b.repeats+1, max(b.free-1, 0)
	if b.repeats > freeQueries && b.free == 0 && isPoll && (b.delay == 0 || b.poll == e.Command) {
		b.poll, b.delay = e.Command, min(max(b.delay+b.delay/growthDivisor, minDelay), maxDelay)
	}
}

// endsBefore reports whether a query at this time would follow a pause.
func (b *burst) endsBefore(at time.Duration) bool { return at > b.at+b.delay+minDelay }

// resume continues a burst after the clock has jumped while a poll was held. That was no pause of the worker. But work may
// have become due, and the held poll may carry the old time, so the loop gets two rounds without a delay.
func (b *burst) resume(now time.Duration) {
	// What is not part of the loop, such as an hourly batch, must count as new when it comes again.
	maps.DeleteFunc(b.texts, func(_ string, last int) bool { return last <= b.queries-freeQueries })
	b.at, b.delay, b.free = now, min(b.delay, minDelay), 2*len(b.texts)
}

// Hold calls sleep if a request must wait. now returns the elapsed time.
func (th *Throttle) Hold(op *history.Operation, now func() time.Duration, sleep func(time.Duration)) {
	th.mutex.Lock()
	defer th.mutex.Unlock()
	b := th.workers[op.WorkerID]
	if b == nil || b.poll != op.Command || b.delay == 0 || b.free > 0 || b.held == 0 && b.endsBefore(now()) {
		return
	}
	delay, began := b.delay, now()
	b.held++
	th.mutex.Unlock()
	sleep(delay)
	th.mutex.Lock()
	b.held--
	if now() > began+delay+minDelay {
		b.resume(now())
	}
}
