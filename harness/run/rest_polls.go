package run

import (
	"context"
	"time"

	"lostreply/harness/clock"
	"lostreply/harness/history"
)

// pollsAtRest is how many times in a row the same poll must find nothing before a worker is at rest. A program that
// polls only once or twice may have other work.
const pollsAtRest = 3

// watchPolls watches a worker's polls until the context ends. It returns two channels.
//
// The channel atRest gets a signal for each empty poll, once there are pollsAtRest in a row and emptyPolls.grace is
// over. Before that, the channel progress gets a signal whenever the worker has more empty polls in a row than ever
// before. Only such a record counts. Otherwise a worker that keeps finding work between empty polls could extend its
// deadline forever.
func (w watched) watchPolls(ctx context.Context) (progress, atRest <-chan struct{}) {
	progressed, rested := make(chan struct{}, 1), make(chan struct{}, 1)
	polls, longest := newEmptyPolls(), 0
	w.fixture.gate.Watch(func(e history.Event) (done bool) {
		if ctx.Err() != nil {
			return true
		}
		if !w.owns(e) || e.Access == history.Begins || w.isHeartbeat(e) {
			return false
		}
		count := polls.count(e)
		switch {
		case count >= pollsAtRest && clock.Since(polls.lastWorkAt) > polls.grace:
			signal(rested)
		case count > longest:
			longest = count
			signal(progressed)
		}
		return false
	})
	return progressed, rested
}

// signal sends to a channel unless its buffer is full.
func signal(ch chan<- struct{}) {
	select {
	case ch <- struct{}{}:
	default:
	}
}

// emptyPolls counts one worker's consecutive empty polls.
type emptyPolls struct {
	repeats    *repeatDetector
	lastEmpty  map[string]int // by label: the sequence number of the last empty poll's reply
	streaks    map[string]int // by label: consecutive empty polls
	lastWork   int            // the sequence number of the last reply that was new work
	lastWorkAt time.Time
	grace      time.Duration // how long after lastWorkAt the worker may still be busy: see gracePeriod
}

func newEmptyPolls() *emptyPolls {
	return &emptyPolls{
		repeats: newRepeatDetector(), lastEmpty: map[string]int{},
		streaks: map[string]int{}, lastWorkAt: clock.Now(),
	}
}

// count returns how many times in a row this poll has found nothing; 0 if e is not the reply to an empty poll.
func (p *emptyPolls) count(e history.Event) int {
	if e.Phase == history.Request {
		return 0
	}
	repeat := p.repeats.observe(e)
	if !e.Idle && e.Kind == history.Query && !e.Transactional && e.Access == history.Reads { // neither work nor a poll
		return 0
	}
	if !e.Idle && repeat == isNew {
		clear(p.streaks)
		p.lastWork, p.lastWorkAt, p.grace = e.Sequence, clock.Now(), 0
		return 0
	}
	// Any SELECT can be a poll, even one that takes a lock, such as pg_try_advisory_lock.
	isPoll := e.Idle || e.Access == history.Reads || e.Verb == "select"
	// Skip a poll that was sent before the last work or the last empty poll got its reply. It may have missed that
	// work, and polls that run at the same time count as one.
	if isPoll && e.Request.Sequence < max(p.lastWork, p.lastEmpty[e.Label()]) {
		return 0
	}
	if !e.Idle {
		p.grace = max(p.grace, repeat.gracePeriod())
	}
	if !isPoll { // a heartbeat
		return 0
	}
	p.lastEmpty[e.Label()] = e.Sequence
	p.streaks[e.Label()]++
	return p.streaks[e.Label()]
}

// isHeartbeat reports whether e is the reply to a known heartbeat of the worker's program.
func (w watched) isHeartbeat(e history.Event) bool {
	return e.Phase == history.Reply && !e.Idle && w.fixture.scenario.Heartbeats[w.Program+" "+e.Label()]
}

// pollsByItself reports whether a worker polls without being called. Each call to the worker may cause one empty query,
// and one more is allowed. If the same query came back empty more often than that, the worker polls by itself.
func (w watched) pollsByItself() bool {
	empties, calls := map[string]int{}, int(w.requestsSent.Load())
	for _, e := range w.fixture.History().Events() {
		switch {
		case w.owns(e) && e.Blocking: // no need to poll: the server replies when there is work
			return false
		case e.Phase == history.Request && (w.isCalledBy(e) || w.owns(e) && isListen(e)):
			calls++ // LISTEN counts too: the worker then polls once, for jobs that came earlier
		case w.owns(e) && e.Phase == history.Reply && e.Idle && !e.Has(history.CommitName):
			empties[e.Label()]++
		}
	}
	for _, count := range empties {
		if count > calls+1 {
			return true
		}
	}
	return false
}

// hadEmptyPoll reports whether a worker has ever polled and found nothing.
func (w watched) hadEmptyPoll() bool {
	return w.History().Any(func(op *history.Operation) bool { return op.Reply.Idle && !op.Has(history.CommitName) })
}

// isCalledBy reports whether an event is a call of another worker to this one's program.
func (w watched) isCalledBy(e history.Event) bool {
	return e.Kind == history.PeerCall && e.Has(w.Program)
}

// isListen reports whether an event is the statement LISTEN: the database then notifies the worker.
func isListen(e history.Event) bool { return e.Verb == "listen" }
