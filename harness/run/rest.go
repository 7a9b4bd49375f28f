package run

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"time"

	"lostreply/harness/clock"
	"lostreply/harness/history"
	"lostreply/harness/sandbox/process"
	"lostreply/harness/sandbox/virtual"
	"lostreply/harness/scenario/yaml"
)

// A run is at rest when nothing is pending, or when no new effect has come for a stretch of time: the quiet time.
//
// A write that repeats an earlier one, apart from times, is no new effect. One that differs only in numbers and ids may
// be a heartbeat with a counter, or the next of many jobs. So such writes delay the rest, but not forever.
const (
	alikeStretches = 3  // the most stretches for which they do
	maxStretches   = 30 // a run that takes more never comes to rest

	// realQuiet is the longest quiet time if the clock is real. SDKs and job libraries wait half a second before the
	// first retry, then one and two seconds.
	realQuiet = 3 * time.Second
	// heldQuiet is the longest quiet time while an event is held, unless the step states one.
	heldQuiet = 5 * time.Second
)

// AwaitRest lets time pass until the run is at rest. If quiet is 0, the scenario's applies. Its error is Inconclusive.
//
// Time that passes under a held event can expire the held worker's lease or timeout. So unless quiet is given, the wait
// then ends as soon as the given workers have looked for work again.
func (fx *Fixture) AwaitRest(ctx context.Context, workers []*Worker, quiet time.Duration) error {
	r := rest{fx: fx, workers: workers, stated: quiet > 0, quiet: cmp.Or(quiet, fx.scenario.QuietOf())}
	var err error
	if fx.Time.clock == nil {
		err = r.awaitInRealTime(ctx)
	} else {
		r.began = fx.Time.Elapsed()
		err = fx.Time.drive(ctx, course{look: r.look, forTime: true})
	}
	if err != nil {
		return Inconclusive{Hints: lastActivity(fx.Running()), Reason: fmt.Sprintf("the workers did not come to rest: "+
			"%v. End the steps with one that waits for their work, such as `await`, and set `ends: now`", err)}
	}
	return nil
}

// LatestNews returns the age of the run at its last effect that was no repeat, or 0.
func (fx *Fixture) LatestNews() time.Duration {
	news := fx.news.read()
	return max(news.newAt, news.alikeAt)
}

// rest is one wait for rest.
type rest struct {
	fx      *Fixture
	workers []*Worker
	stated  bool // the step has stated quiet
	quiet   time.Duration
	began   time.Duration
}

// look is a course.look.
func (r *rest) look(_ context.Context, idle *virtual.Idle) (time.Duration, error) {
	if idle == nil {
		return 0, nil
	}
	r.fx.observer.look(nil)
	t, news := r.fx.Time, r.fx.news.read()
	isHeld := !r.stated && slices.ContainsFunc(r.fx.Workers(), (*Worker).isHeld)
	quiet := r.quiet
	if isHeld {
		quiet = min(quiet, heldQuiet)
	}
	from := max(r.began, news.newAt)
	end := min(max(from, news.alikeAt)+quiet, from+alikeStretches*quiet)
	first := t.firstAlarm()
	switch {
	case isHeld && !idle.Due && r.haveLooked(max(from, news.alikeAt)), !r.isPending(idle) && first == nil:
		return arrived, nil
	case !isHeld && slices.ContainsFunc(r.fx.Running(), func(w *Worker) bool { return w.terminated }):
		return max(end, t.Elapsed()+time.Second), nil // it ends at the latest with its grace period
	case t.hasReached(idle, end):
		return arrived, nil
	case t.Elapsed() > r.began+maxStretches*quiet:
		return 0, fmt.Errorf("after %s they still do something new (%s)",
			yaml.DurationText(maxStretches*quiet), news.latest)
	}
	return end, nil
}

// isPending reports whether a worker may do anything more. It has a timer, or waits for a server that may have one.
func (r *rest) isPending(idle *virtual.Idle) bool {
	running := r.fx.Running()
	return len(running) > 0 && (idle.Pending || slices.ContainsFunc(running, (*Worker).usesStores))
}

// haveLooked reports whether each worker that can go on has come back to the same request twice since a time, and so
// has found no work. A worker that waits for a store has looked too: the held worker has the lock, or the job.
func (r *rest) haveLooked(since time.Duration) bool {
	for _, w := range r.workers {
		if !w.isRunning() || w.isHeld() {
			continue
		}
		operations, looked := w.History().Operations, false
		times := map[string][]time.Duration{}
		for _, op := range operations {
			label, at := op.Label(), op.Request.Time
			if earlier := times[label]; at >= since && (earlier == nil || at > earlier[len(earlier)-1]+time.Millisecond) {
				times[label] = append(earlier, at)
			}
			looked = looked || len(times[label]) > 2
		}
		if last := len(operations) - 1; !looked && (last < 0 || operations[last].Replied()) {
			return false
		}
	}
	return true
}

// awaitInRealTime applies the same rule with a short stretch. On a busy machine, a worker may wait long for a CPU. So the
// stretch begins and ends only when the workers' threads sleep.
func (r *rest) awaitInRealTime(ctx context.Context) error {
	r.quiet = min(r.quiet, realQuiet)
	awaitSleep := func() error {
		ctx, cancel := r.fx.Time.WithDeadline(ctx, r.fx.scenario.StepTimeout())
		defer cancel()
		for _, w := range append(r.fx.Running(), r.fx.sidecars...) {
			if err := w.group.AwaitSleep(ctx); err != nil {
				return err
			}
		}
		return nil
	}
	err := awaitSleep()
	r.began = r.fx.Time.Elapsed()
	isAtRest := func(ctx context.Context) (bool, error) {
		until, err := r.look(ctx, &virtual.Idle{Pending: true})
		return until == arrived, err
	}
	for done := false; !done && err == nil; {
		if err = cmp.Or(clock.Until(ctx, isAtRest), awaitSleep()); err == nil {
			done, err = isAtRest(ctx)
		}
	}
	return err
}

// Running returns the workers that have neither ended nor been stopped.
func (fx *Fixture) Running() []*Worker {
	return slices.DeleteFunc(fx.Workers(), func(w *Worker) bool { return !w.isRunning() })
}

func lastActivity(workers []*Worker) (lines []string) {
	for _, worker := range workers {
		lines = append(lines, worker.LastActivity()...)
	}
	return lines
}

// news finds the new effects among the replies of a run.
type news struct {
	mutex  sync.Mutex
	unread []history.Event

	start       time.Time       // of the run
	same, alike map[string]bool // the writes so far: see classify
	seen        newsSoFar
}

// newsSoFar says when the last writes came that were no repeats.
type newsSoFar struct {
	newAt, alikeAt time.Duration
	latest         string // the operation at newAt
}

// note takes an event. The gate calls it under its lock, so the work is left to read.
func (n *news) note(e history.Event) {
	if e.Phase == history.Reply && !e.Idle && e.MayChange() {
		n.mutex.Lock()
		defer n.mutex.Unlock()
		n.unread = append(n.unread, e)
	}
}

// read returns the news so far. Only the goroutine that waits may call it.
func (n *news) read() newsSoFar {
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
	// idPattern matches a number, or a word with a digit in it, such as an id.
	idPattern = regexp.MustCompile(`[\w-]*\d[\w-]*`)
)

func (n *news) classify(e history.Event) {
	if n.same == nil {
		n.same, n.alike = map[string]bool{}, map[string]bool{}
	}
	same := withoutTimes(e, n.start)
	alike := idPattern.ReplaceAllString(same, "")
	_, hasText := e.Request.Content()
	if e.Request.Values != "" && e.Reply.Values != "" {
		same, hasText = same+removeTimes(e.Request.Values+e.Reply.Values, n.start.Add(e.Reply.Time)), true
	}
	switch {
	case e.Kind == history.Exit || !n.alike[alike]:
		n.seen.newAt, n.seen.latest = e.Reply.Time, e.Operation.String()
	case !n.same[same] || e.Kind == history.ServiceCall || !hasText && !e.Opaque:
		// A call may be a retry, or have its effect again. And without its text, a query may differ unseen.
		n.seen.alikeAt = e.Reply.Time
	}
	n.same[same], n.alike[alike] = true, true
}

// withoutTimes returns an operation's request and reply, without the times in them.
func withoutTimes(e history.Event, start time.Time) string {
	return removeTimes(e.Label()+"\n"+textOf(&e.Request)+"\n"+textOf(&e.Reply), start.Add(e.Reply.Time))
}

// removeTimes takes a number for a time only if it is near the date of the text. Otherwise it may be an id.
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

// watchTime connects a run's timeline with its workers and its gate.
func (fx *Fixture) watchTime() {
	t, slow := fx.Time, &throttle{start: fx.Time.Start, workers: map[history.WorkerID]*burst{}}
	fx.gate.Now, fx.gate.Start, fx.news.start = t.Elapsed, t.Start, t.Start
	fx.gate.Watch(func(e history.Event) (done bool) {
		fx.news.note(e)
		if t.clock != nil && e.Phase == history.Reply {
			slow.note(e, t.awaitsTime.Load())
		}
		return false
	})
	var reported newsSoFar
	t.hasNews = func() bool {
		before := reported
		fx.observer.look(nil)
		reported = fx.news.read()
		return reported != before
	}
	t.isEnding = func() bool { return slices.ContainsFunc(append(fx.Workers(), fx.sidecars...), (*Worker).isEnding) }
	t.usage = fx.Usage
	if t.clock == nil {
		return
	}
	fx.gate.BeforeRequest = func(op *history.Operation) {
		if op.Kind == history.ServiceCall {
			t.spend(callTime)
		}
		t.spend(queryTime)
		if delay := slow.delayOf(op); delay > 0 {
			workers := fx.Workers()
			if at := slices.IndexFunc(workers, func(w *Worker) bool { return w.originalID == op.WorkerID }); at >= 0 {
				t.Sleep(delay, workers[at].group.Ended())
			}
		}
	}
}

// Usage returns what the workers and sidecars use that still run.
func (fx *Fixture) Usage() (sum process.Usage) {
	for _, w := range append(fx.Workers(), fx.sidecars...) {
		if !w.HasEnded() {
			sum.Add(w.group.Usage())
		}
	}
	return sum
}
