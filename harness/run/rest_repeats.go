package run

import (
	"regexp"
	"slices"
	"time"

	"lostreply/harness/history"
)

// repetition says whether a worker has sent the same request before.
type repetition uint8

const (
	isNew repetition = iota
	// isAlike differs from an earlier request only in numbers, times and ids, and the worker has had an empty poll
	// since. An example is a heartbeat with a counter.
	isAlike
	// isSame has the same request and the same reply as before, except for timestamps.
	isSame
)

// gracePeriod is how long after its last new work a worker that repeats itself may still be busy. For example, it may
// keep asking whether its job is cancelled, or run a series of similar jobs. That looks like a heartbeat, except that
// it stops after a while.
func (r repetition) gracePeriod() time.Duration {
	return [...]time.Duration{isNew: 0, isAlike: 8 * time.Second, isSame: 5 * time.Second}[r]
}

// repeatDetector detects requests that keep recurring, and so are not work: heartbeats, and polls that always return a
// row, such as a count.
type repeatDetector struct {
	// exact and fuzzy have the last reply to each request. The keys of fuzzy leave out numbers and ids.
	exact, fuzzy map[string]pastReply
	polls        map[string]int // by worker: how many polls found nothing new
	// repeatedLater marks the replies, by sequence number, that looked like new work at first. They were not: the
	// worker repeated them after an empty poll.
	repeatedLater map[int]bool
}

type pastReply struct {
	text     string
	sequence int
	polls    int // repeatDetector.polls of its worker at that time
}

func newRepeatDetector() *repeatDetector {
	return &repeatDetector{
		exact: map[string]pastReply{}, fuzzy: map[string]pastReply{},
		polls: map[string]int{}, repeatedLater: map[int]bool{},
	}
}

var (
	// timestampPattern matches a timestamp in SQL or JSON.
	timestampPattern = regexp.MustCompile(`\d{4}-\d\d-\d\d[T ]\d\d:\d\d[\d:.]*`)
	// idPattern matches a number, or a word with a digit in it, such as an id.
	idPattern = regexp.MustCompile(`[\w-]*\d[\w-]*`)
	// successPattern matches the start of a successful HTTP or gRPC reply.
	successPattern = regexp.MustCompile(`^(2\d\d|0)\b`)
)

func withoutTimestamps(m *history.Message) (text string, known bool) {
	text, known = m.Content()
	return timestampPattern.ReplaceAllString(text, ""), known
}

// observe takes the next reply. It returns whether its operation repeats an earlier query or call.
func (r *repeatDetector) observe(e history.Event) (repeat repetition) {
	requestText, requestKnown := withoutTimestamps(&e.Request)
	replyText, replyKnown := withoutTimestamps(&e.Reply)
	if !requestKnown || !replyKnown {
		return isNew
	}
	requestText = e.Worker + " " + requestText
	current := pastReply{replyText, e.Sequence, r.polls[e.Worker]}
	if e.Kind == history.Query || e.Access == history.Reads { // a call that may change something is work each time
		previous, known := r.exact[requestText]
		r.exact[requestText] = current
		if known && previous.text == current.text {
			repeat, r.repeatedLater[previous.sequence] = isSame, previous.polls < current.polls
		}
	}
	switch {
	case e.Idle || e.Access == history.Reads:
		isPing := e.Object == "" && len(e.Then) == 0 // such as "select 1"
		if repeat == isSame && !e.Has(history.CommitName) && !isPing {
			r.polls[e.Worker]++
		}
	case repeat == isNew && r.isAlike(e, requestText, current):
		repeat = isAlike
	}
	return repeat
}

// isAlike reports whether the worker did something like this before, and has had an empty poll since. An UPDATE that
// gets other rows than before is not alike: it may have taken a job. A failure is not alike: it may be retried.
func (r *repeatDetector) isAlike(e history.Event, requestText string, current pastReply) bool {
	if e.FailedOrAwaitsSync() || e.Kind != history.Query && !successPattern.MatchString(current.text) {
		return false
	}
	pattern := idPattern.ReplaceAllString(requestText, "")
	if e.Kind == history.Query && e.Verb != "insert" {
		pattern += "\n" + current.text
	}
	previous, known := r.fuzzy[pattern]
	r.fuzzy[pattern] = current
	if !known || previous.polls == current.polls {
		return false
	}
	r.repeatedLater[previous.sequence] = true
	return true
}

// workEvents returns the events that may have given other workers more to do. Reads and heartbeats are left out.
func workEvents(h history.History, workerNamed func(string) (*Worker, error)) []history.Event {
	detector := newRepeatDetector()
	var work []history.Event
	for _, e := range h.Replies() {
		if repeat := detector.observe(e); e.Idle || repeat != isNew || e.Access >= history.Reads {
			continue
		}
		if worker, err := workerNamed(e.Worker); err != nil || !(watched{worker}).isHeartbeat(e) {
			work = append(work, e)
		}
	}
	return slices.DeleteFunc(work, func(e history.Event) bool { return detector.repeatedLater[e.Sequence] })
}
