package judge

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"time"

	"lostreply/harness/history"
)

// Lab returns a run without a fault that only some judgements need. It returns an empty history if there is none.
type Lab func(Experiment) history.History

// Experiment describes a run without a fault. The zero value is the baseline.
type Experiment struct {
	// Refuse is a call that its service refuses for good. That shows what a job looks like that has failed.
	Refuse string
	// Jobs are the numbers of the jobs, if there are two. Each is done before the next comes. With Apart, the workers are
	// started again between them.
	Jobs  []int
	Apart bool
	// Withheld are requests that never arrive. If Order is given, the others arrive in that order.
	Withheld, Order []Request
	// Swap is the number of a request that arrives after the next one.
	Swap int
	// Late is the number of a request whose copy arrives after the Downtime.
	Late int
	// Lasts is how long the run lasts, if that is not the usual day: see TestRun.Lasted.
	Lasts time.Duration
}

// Request is the nth request that a worker sends, from 1.
type Request struct {
	Worker string
	Nth    int
}

// String is the same for equal experiments.
func (e Experiment) String() string {
	text := fmt.Sprint("refuse ", e.Refuse, " jobs ", e.Jobs, e.Apart, " without ", e.Withheld, " order ", e.Order, " swap ", e.Swap)
	if e.Late > 0 {
		text += fmt.Sprint(" late ", e.Late)
	}
	if e.Lasts > 0 {
		text += fmt.Sprint(" lasts ", e.Lasts)
	}
	return text
}

// maxOrders limits the orders of requests that are run for one race. Beyond it, the race has no verdict.
const maxOrders = 12

// Judge compares a run with the allowed end that it is nearest to.
func (b *Model) Judge(run TestRun) Judgement {
	switch run.Test {
	case Alone, TwoJobs, Twins:
		return b.judgeTwoJobs(run)
	case NoJob:
		return b.compare(run, b.Start)
	case Decline:
		return b.judgeDecline(run)
	case BuyerLeaves:
		return b.judgeLeaving(run)
	case Swapped:
		return b.judgeSwap(run)
	case Missed:
		if slices.ContainsFunc(run.History.Workers, func(w history.Worker) bool { return slices.Contains(b.Senders, w.Program) && w.Succeeded() }) {
			return b.compare(run, b.Baseline)
		}
	}
	if late, like := b.lateFailure(run.History); late != nil && run.Test == OneJob {
		return b.judgeLateCopy(run, late, like)
	}
	j := b.judgeByEnds(run)
	if len(j.Open()) > 0 {
		return b.judgeOtherStatus(run, j)
	}
	return j
}

// EndsLikeBaseline reports whether a run has the very end of the baseline, or of the run with two jobs, and not only an allowed one.
func (b *Model) EndsLikeBaseline(h history.History, hasTwoJobs bool) bool {
	run := TestRun{History: h}
	if hasTwoJobs {
		run.Test = Race
	}
	j := b.compare(run, b.meantFor(run))
	return len(j.Open()) == 0 && !slices.ContainsFunc(j.Differences, func(d Difference) bool { return d.Rule == Parked })
}

const noExperiment = "a run without a fault that it must be compared with has no result"

func (b *Model) judgeByEnds(run TestRun) Judgement {
	var nearest *Judgement
	var open []Difference // the questions of each end that the run may still turn out to have
	doubt := ""
	for _, end := range b.allowedEnds(run) {
		allowed := end.run()
		if len(allowed.Workers) == 0 {
			doubt = noExperiment
			continue
		}
		j := b.compare(run, allowed)
		findings, questions := len(j.Findings()), len(j.Questions())
		if findings == 0 && end.rule != "" {
			j = j.Replacing(b.compare(run, b.meantFor(run)), end.rule)
		}
		if findings+questions == 0 {
			return j
		}
		if findings == 0 {
			open = append(open, j.Questions()...)
		}
		// Findings are told against the first end, as that is the one which was meant.
		if nearest == nil || findings == 0 && (len(nearest.Findings()) > 0 || questions < len(nearest.Questions())) {
			nearest = &j
		}
	}
	if doubt != "" {
		return Judgement{Doubt: doubt}
	}
	// A question about a table has all that depends on it. Otherwise its answer would only lead to the next one.
	for _, d := range open {
		asked := filter(nearest.Questions(), func(other Difference) bool { return other.Table == d.Table })
		if len(asked) > 0 && !slices.ContainsFunc(asked, func(other Difference) bool { return other.Name == d.Name }) {
			nearest.Differences = append(nearest.Differences, d)
		}
	}
	return *nearest
}

// meantFor returns the run with the same jobs and no fault.
func (b *Model) meantFor(run TestRun) history.History {
	if run.Test == Race {
		return b.Two
	}
	return b.Baseline
}

// allowedEnd is a run whose end is allowed, and the rule that says so. The one of meantFor needs no rule.
type allowedEnd struct {
	run  func() history.History
	rule Rule
}

// allowedEnds returns at least one end. Most judgements need only the first.
func (b *Model) allowedEnds(run TestRun) (ends []allowedEnd) {
	known := func(h history.History, rule Rule) {
		ends = append(ends, allowedEnd{func() history.History { return h }, rule})
	}
	add := func(e Experiment, rule Rule) {
		if e.Lasts = run.Lasted; len(e.Withheld) > 0 {
			rule = AllOrNothing
		}
		ends = append(ends, allowedEnd{func() history.History { return b.lab(e) }, rule})
	}
	requests := b.requestsOf(run.History)
	for _, withheld := range b.choices(requests) {
		switch {
		case run.Test != Race && len(withheld) == 0:
			if run.Lasted > 0 { // a job that was done late may not have aged yet, so the baseline's end is allowed too
				add(Experiment{}, MoreTime)
			}
			known(b.Baseline, "")
		case run.Test != Race:
			add(Experiment{Withheld: withheld}, AllOrNothing)
		case len(requests) == 0:
			known(b.Two, "")
			add(Experiment{Jobs: []int{2, 1}}, EitherOrder)
			add(Experiment{Jobs: []int{1, 2}}, EitherOrder)
		default:
			if len(withheld) == 0 {
				known(b.Two, "")
			}
			all := orders(filter(requests, func(s sending) bool { return !slices.Contains(withheld, s.Request) }), nil)
			for _, order := range all[:min(len(all), maxOrders)] {
				add(Experiment{Jobs: []int{1, 2}, Withheld: withheld, Order: order}, EitherOrder)
			}
			// A worker may do the jobs after both clients have their replies, and in the other order.
			add(Experiment{Jobs: []int{2, 1}, Withheld: withheld}, EitherOrder)
			if len(all) > maxOrders {
				known(history.History{}, EitherOrder)
			}
		}
	}
	isUndoing := func(op *history.Operation) bool { return slices.ContainsFunc(b.Known.Undoing, op.Has) }
	if payment := b.purchase(); payment != nil && run.Test != Race && run.History.Any(isUndoing) {
		add(Experiment{Refuse: payment.Group}, Compensated)
	}
	switch run.Test {
	case Overlap:
		add(Experiment{Swap: run.Request}, EitherOrder)
	case KilledSender:
		known(b.Start, AllOrNothing)
	}
	return ends
}

// sending is a request of the job with all its copies.
type sending struct {
	Request
	copies history.Sending
}

// requestsOf returns the requests of the programs that add the job.
func (b *Model) requestsOf(h history.History) (all []sending) {
	isSender := func(id history.WorkerID) bool {
		return slices.ContainsFunc(h.Workers, func(w history.Worker) bool { return w.WorkerID == id && slices.Contains(b.Senders, w.Program) })
	}
	counts := map[string]int{}
	for _, copies := range h.Sendings(isSender) {
		first := copies[0]
		counts[first.Worker]++
		all = append(all, sending{Request{first.Worker, cmp.Or(first.Sending, counts[first.Worker])}, copies})
	}
	return all
}

func (s sending) last() *history.Operation { return s.copies[len(s.copies)-1] }

func (s sending) status() int { return s.last().Meaning() }

// told returns what the client knows in the end. A 409 or a 429 for a later copy says nothing about the first: it is
// how a server says that it has this request already (RFC 9110, 15.5.10), or that it has not looked at the copy.
func (s sending) told() string {
	status := s.status()
	if s.copies.Outcome() == history.Unanswered && status >= http.StatusBadRequest && status < http.StatusInternalServerError &&
		status != http.StatusConflict && status != http.StatusTooManyRequests {
		return history.Refused
	}
	return s.copies.Outcome()
}

// choices returns each set of requests that may have no effects. A refused request has none, nor has one that its
// client never sent. Those without an answer have all or none: the first set has none of them, and the last has all.
func (b *Model) choices(requests []sending) (sets [][]Request) {
	baseline := b.requestsOf(b.Baseline)
	likes := b.counterparts(requests, baseline)
	var none, unanswered []Request
	for i, s := range requests {
		like, told := likes[i], s.told()
		isRepeated := slices.ContainsFunc(requests[i+1:], func(later sending) bool { // as a poll is
			return s.isRead() && later.Worker == s.Worker && later.route() == s.route()
		})
		if like == nil || isRepeated || told == history.Acknowledged || like.told() == told && s.status() == like.status() {
			continue
		}
		if request := (Request{s.Worker, like.Nth}); told == history.Refused {
			none = append(none, request)
		} else {
			unanswered = append(unanswered, request)
		}
	}
	for _, worker := range keysOf(workersOf(requests)) {
		none = append(none, unsent(worker, requests, likes, baseline)...)
	}
	for done := len(unanswered); done >= 0; done-- {
		sets = append(sets, slices.Concat(none, unanswered[done:]))
	}
	return sets
}

func (s sending) isRead() bool { return s.copies[0].Verb == http.MethodGet }

func workersOf(requests []sending) map[string]bool {
	workers := map[string]bool{}
	for _, s := range requests {
		workers[s.Worker] = true
	}
	return workers
}

func (s sending) route() string { return withoutIDs(s.copies[0].Label()) }

// counterparts returns for each request of a run the same one of a client in another run, or nil. A client may poll any
// number of times, leave a step out or repeat one, and a browser reads in any order. So a change is the next one of its
// route, and a read is the last one of its route before the next change.
func (b *Model) counterparts(requests, others []sending) []*sending {
	later := b.requestsOf(b.Later)
	likes, next := make([]*sending, len(requests)), map[string]int{} // by worker, where its next change may be
	for i, s := range requests {
		for at := next[s.Worker]; at < len(others); at++ {
			other := &others[at]
			if s.isRead() && !other.isRead() {
				break
			}
			isGenerated := len(later) > 0 && !slices.ContainsFunc(later, func(l sending) bool { return l.route() == other.route() })
			if other.route() != s.route() && (!isGenerated || other.copies[0].Verb != s.copies[0].Verb) {
				continue
			}
			if likes[i] = other; !s.isRead() {
				next[s.Worker] = at + 1
				break
			}
		}
	}
	return likes
}

// unsent returns the requests of the baseline that a client has left out. It may have given up after an error, or be a
// test whose assertion has failed.
func unsent(worker string, requests []sending, likes []*sending, baseline []sending) (left []Request) {
	sent, last, hasFailed := map[int]bool{}, 0, false
	for i, like := range likes {
		if like != nil && requests[i].Worker == worker {
			sent[like.Nth], last, hasFailed = true, max(last, like.Nth), requests[i].told() != like.told()
		}
	}
	for _, s := range baseline {
		hasFailed = hasFailed || s.Nth > last && !s.isRead()
		if !sent[s.Nth] && (!s.isRead() || s.Nth > last && hasFailed) {
			left = append(left, Request{worker, s.Nth})
		}
	}
	return left
}

// orders returns the orders in which requests may have counted, after those that are done. One that had its reply
// before another began comes first. So does a client's earlier request. The order of the replies is the first.
func orders(left []sending, done []Request) (all [][]Request) {
	if len(left) == 0 {
		return [][]Request{done}
	}
	end := func(s sending) int { return max(s.last().Reply.Sequence, s.last().Request.Sequence) }
	next := filter(left, func(s sending) bool {
		return !slices.ContainsFunc(left, func(other sending) bool {
			return end(other) < s.copies[0].Request.Sequence || other.Worker == s.Worker && other.Nth < s.Nth
		})
	})
	slices.SortFunc(next, func(a, b sending) int { return cmp.Compare(end(a), end(b)) })
	// A request that only reads changes no end, so its place does not matter.
	if at := slices.IndexFunc(next, sending.isRead); at == 0 {
		next = next[:1]
	}
	for _, s := range next {
		if len(all) <= maxOrders {
			rest := filter(left, func(other sending) bool { return other.Request != s.Request })
			all = append(all, orders(rest, append(slices.Clone(done), s.Request))...)
		}
	}
	return all
}

// compareReplies compares what the clients were told. If one was refused, a result that is too much is a result of its
// request.
func (c *comparison) compareReplies() {
	for _, worker := range keysOf(workersOf(c.requestsOf(c.History))) {
		isOwn := func(s sending) bool { return s.Worker == worker }
		requests, allowed := filter(c.requestsOf(c.History), isOwn), filter(c.requestsOf(c.allowed), isOwn)
		for i, like := range c.counterparts(requests, allowed) {
			s, first := requests[i], requests[i].copies[0]
			c.findDiscarded(s)
			switch failed := c.failedBesideRival(s); {
			case s.told() == history.Refused && !s.isRead() && (like == nil || like.told() != history.Refused && len(allowed) < len(requests)):
				c.blameRefusal(s) // it was withheld there
				return
			case like == nil:
			case failed != nil && like.copies.ServerErrors() == 0:
				c.add(entry{Difference: Difference{Kind: Wrong, Shape: Rival, Subject: first.To, Text: fmt.Sprintf(
					"%s gets %d, only because another request runs beside it", first.Label(), failed.Status)}}, Result, 0)
			case c.Test == Race && s.told() == history.Acknowledged && like.told() == history.Refused && !s.isRead():
				c.add(entry{Difference: Difference{Kind: Twice, Subject: first.To, Text: fmt.Sprintf(
					"both clients succeed with %s; one after the other, one is told %s", first.Label(), like.last().StatusText())}}, Result, 0)
			}
		}
	}
}

func (c *comparison) blameRefusal(s sending) {
	for i, each := range c.found {
		if each.want == nil || !each.want.added && len(each.want.states) == 1 {
			c.found[i].Kind, c.found[i].Shape = Lost, Refused
			c.found[i].Text = fmt.Sprintf("the client is told %s, but %s", s.last().StatusText(), each.Text)
		}
	}
}

// findDiscarded finds a result that is removed again, after its request has failed only because it had worked. Such a request
// can never succeed, however often its client tries. So to have no effects is not an allowed end for it.
func (c *comparison) findDiscarded(s sending) {
	refused := c.History.RefusedRepeat(s.copies)
	if refused == nil {
		return
	}
	for _, group := range keysOf(c.got) {
		r := firstOf(c.got[group], (*Record).isTransient)
		if r != nil && r.place == refused.To && len(lasting(c.got[group])) < len(lasting(c.baseline[group])) {
			d := about(Lost, r, "", "%s can never succeed, and its %s is deleted", s.copies[0].Label(), nounOf(r))
			d.Shape, d.Expectation = Discarded, c.counting(Records(c.Baseline), group, nil)
			c.add(entry{Difference: d, got: r}, cmp.Or(c.given(r, ""), Result), AboutValue)
		}
	}
}

// failedBesideRival returns a copy of a request that has got a 5xx in a race, or nil. A timeout does not count: that comes
// after time has passed, and before the held request goes on. Its cause is that lostreply holds the request.
func (c *comparison) failedBesideRival(s sending) *history.Operation {
	at := slices.IndexFunc(s.copies, func(op *history.Operation) bool {
		isTimeout := op.Reply.Time-op.Request.Time >= shortestTimeout && slices.ContainsFunc(c.History.Steps, func(step history.Step) bool {
			return step.Kind == "release" && step.After >= op.Reply.Sequence
		})
		return op.Status >= http.StatusInternalServerError && !isTimeout
	})
	if at < 0 || c.Test != Race && c.Test != Overlap {
		return nil
	}
	return s.copies[at]
}

// shortestTimeout is more than work takes on the virtual clock, where a call takes a millisecond.
const shortestTimeout = 100 * time.Millisecond
