package timeline

import (
	"cmp"
	"math"
	"regexp"
	"strconv"
	"sync"
	"time"

	"lostreply/harness/history"
)

// ProgressTracker distinguishes new writes from repeated ones, such as heartbeats, to detect quiescence.
type ProgressTracker struct {
	mutex  sync.Mutex
	unread []history.Event

	Start       time.Time       // of the run
	same, alike map[string]bool // the operations so far: see classify
	seen        Progress

	wroteAt  time.Duration   // see WroteAt
	activity Activity        // since the last call of TakeActivity, apart from repeated
	repeated map[string]bool // the kinds of operation that have come with other values since then
	counted  map[string]int  // how often each of those has counted as progress
}

// Activity says what the programs have done in some period. A greater value is more significant.
type Activity int

// The kinds of activity. Operations are of one kind if they differ only in numbers, IDs and times.
const (
	NoActivity     Activity = iota // at most exact repeats, such as polls and most heartbeats
	Routine                        // a known kind of operation with other values, or a repeated call
	Progressed                     // a new kind of read, or a known kind of operation that counts: see TakeActivity
	NewKindOfWrite                 // a write or a call of a kind that the run has not had before
)

// maxCounted is how often one kind of operation counts as progress. After that it is taken for periodic.
const maxCounted = 6

// TakeActivity returns what has happened since its last call. If countsRepeats is true, a known kind of operation with
// other values is progress, up to maxCounted times. Only the goroutine that drives the clock may call it.
func (n *ProgressTracker) TakeActivity(countsRepeats bool) Activity {
	n.Read()
	activity := n.activity
	for kind := range n.repeated {
		activity = max(activity, Routine)
		if countsRepeats && n.counted[kind] < maxCounted {
			n.counted[kind]++
			activity = max(activity, Progressed)
		}
	}
	n.activity = NoActivity
	clear(n.repeated)
	return activity
}

// WroteAt returns the time of the last write or call that Read has seen, even if it was an exact repeat.
func (n *ProgressTracker) WroteAt() time.Duration { return n.wroteAt }

// Progress records when a run last made progress. NewAt is the time of the last new kind of write. SimilarAt is that of
// the last write that resembled an earlier one but may still be new work, for example because its IDs differ.
type Progress struct {
	NewAt, SimilarAt time.Duration
	Latest           string // the operation at NewAt
}

// Observe queues e if it is a reply, other than that of an empty poll. It runs under the lock that blocks all workers, so
// classification is deferred to Read.
func (n *ProgressTracker) Observe(e history.Event) {
	if e.Phase == history.Reply && !e.Idle {
		n.mutex.Lock()
		defer n.mutex.Unlock()
		n.unread = append(n.unread, e)
	}
}

// Read classifies the queued events, and returns the progress so far. Only the goroutine that drives the clock may call
// it.
func (n *ProgressTracker) Read() Progress {
	n.mutex.Lock()
	unread := n.unread
	n.unread = nil
	n.mutex.Unlock()
	for _, e := range unread {
		n.classify(e)
	}
	return n.seen
}

var (
	// timePattern matches a timestamp in SQL or JSON, or a number that may be a Unix time in s, ms, µs or ns.
	timePattern = regexp.MustCompile(`\d{4}-\d\d-\d\d[T ]\d\d:\d\d[\d:.]*|\b\d{9,10}(\d{3}){0,3}(\.\d+)?\b`)
	// idPattern matches a number with its fraction, or a word with a digit in it, such as an id.
	idPattern = regexp.MustCompile(`[\w-]*\d[\w-]*(\.\d[\w-]*)?`)
)

func (n *ProgressTracker) classify(e history.Event) {
	if n.same == nil {
		n.same, n.alike = map[string]bool{}, map[string]bool{}
		n.repeated, n.counted = map[string]bool{}, map[string]int{}
	}
	same := withoutTimes(e, n.Start)
	alike := idPattern.ReplaceAllString(same, "")
	_, hasText := e.Request.Content()
	if e.Request.Values != "" && e.Reply.Values != "" {
		same, hasText = same+removeTimes(e.Request.Values+"\n"+e.Reply.Values, n.Start.Add(e.Reply.Time)), true
	}
	isNewKind, hasOtherValues := !n.alike[alike], !n.same[same]
	n.same[same], n.alike[alike] = true, true
	if e.Kind == history.ServiceCall || e.Kind == history.Query && e.MayChange() {
		n.wroteAt = e.Reply.Time
	}
	switch {
	case e.Kind == history.Exit:
		n.seen.NewAt, n.seen.Latest = e.Reply.Time, e.Operation.String()
	case !e.MayChange():
		n.noteRead(alike, isNewKind, hasOtherValues)
	case isNewKind:
		n.seen.NewAt, n.seen.Latest = e.Reply.Time, e.Operation.String()
		n.activity = NewKindOfWrite
	case hasOtherValues || e.Kind == history.ServiceCall || !hasText && !e.Opaque:
		// A call may be a retry, or have its effect again. And without its text, a query may differ unseen.
		n.seen.SimilarAt = e.Reply.Time
		n.repeated[alike] = true
	}
}

// noteRead records a read as activity, since its worker may have found a job. It does not delay quiescence.
func (n *ProgressTracker) noteRead(kind string, isNewKind, hasOtherValues bool) {
	if isNewKind {
		n.activity = max(n.activity, Progressed)
	} else if hasOtherValues {
		n.repeated[kind] = true
	}
}

// withoutTimes returns an operation's request and reply, without the times in them.
func withoutTimes(e history.Event, start time.Time) string {
	return removeTimes(e.Label()+"\n"+textOf(&e.Request)+"\n"+textOf(&e.Reply), start.Add(e.Reply.Time))
}

// removeTimes strips timestamps from text. A number counts as a Unix time only if it is close to written; otherwise it
// may be an ID.
func removeTimes(text string, written time.Time) string {
	const near = 7 * 24 * time.Hour
	date := float64(written.Unix())
	return timePattern.ReplaceAllStringFunc(text, func(found string) string {
		number, notNumber := strconv.ParseFloat(found, 64)
		for number > 10*date {
			number /= 1000
		}
		if notNumber != nil || math.Abs(number-date) < near.Seconds() {
			return ""
		}
		return found
	})
}

func textOf(m *history.Message) string {
	text, _ := m.Content()
	return cmp.Or(text, m.Detail)
}
