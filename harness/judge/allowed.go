package judge

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/judge/core"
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
	// Delay is how much later than the baseline it begins.
	Delay time.Duration
	// With is another job, which comes when this one is done. With RivalFirst, this one comes when that is done.
	With       string `json:",omitempty"`
	RivalFirst bool   `json:",omitempty"`
	// At is the ID of a point in the baseline of the job that comes first. What comes next waits until the time of that point. With
	// Deferred, it comes just before the background task that has the point. With Alone, no second worker starts for it.
	At              int  `json:",omitempty"`
	Deferred, Alone bool `json:",omitempty"`
	// Waits is the number of a request that comes only after the background task that has the point At.
	Waits int `json:",omitempty"`
	// Later and Renumbered make a run with another job like the samples of these names: see core.Samples.
	Later, Renumbered bool `json:",omitempty"`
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
	text := fmt.Sprint(
		"refuse ",
		e.Refuse,
		" jobs ",
		e.Jobs,
		e.Apart,
		" without ",
		e.Withheld,
		" order ",
		e.Order,
		" swap ",
		e.Swap,
	)
	if e.Late > 0 {
		text += fmt.Sprint(" late ", e.Late)
	}
	if e.Delay > 0 {
		text += fmt.Sprint(" after ", e.Delay)
	}
	if e.With != "" || e.At != 0 {
		text += fmt.Sprint(
			" with ",
			e.With,
			" ",
			e.RivalFirst,
			" at ",
			e.At,
			e.Deferred,
			e.Alone,
			e.Waits,
			" sample ",
			e.Later,
			e.Renumbered,
		)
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
	end := b.EndOf(run.History)
	checked := core.Run{End: end, Accepted: run.Accepted}
	switch run.Test {
	case Alone:
		return b.tell(run, b.CheckTwice(checked), nil)
	case TwoJobs, Twins:
		return b.judgeTwoJobs(run, checked)
	case NoJob:
		return b.compare(run, end, b.Empty, "")
	case NextJob:
		return b.tell(run, b.CheckNext(checked, b.two), (*comparison).judgeNext)
	case Meeting:
		return b.judgeOrders(run)
	case Decline:
		return b.judgeDecline(run, checked)
	case LatePayment:
		if run.History.Any(findsPageClosed) {
			return b.judgeDecline(run, checked) // the program has closed the page
		}
	case Billed, Ended, Resubscribed, Recovered:
		return b.judgeSubscription(run, checked)
	case BuyerLeaves:
		return b.judgeLeaving(run, end)
	case Swapped:
		return b.judgeSwap(run, end)
	case Missed:
		if slices.ContainsFunc(
			run.History.Workers,
			func(w history.Worker) bool { return slices.Contains(b.Senders, w.Program) && w.Succeeded() },
		) {
			return b.compare(run, end, b.Usual, "")
		}
	}
	if late, like := b.lateFailure(run.History); late != nil && run.Test == OneJob {
		return b.judgeLateCopy(run, end, late, like)
	}
	return b.judgeByEnds(run, end)
}

// EndsLikeBaseline reports whether a run has the very end of the baseline, or of the run with two jobs, and not only an allowed one.
func (b *Model) EndsLikeBaseline(h history.History, hasTwoJobs bool) bool {
	result := b.Compare(core.Run{End: b.EndOf(h)}, map[bool]*core.End{false: b.Usual, true: b.two}[hasTwoJobs])
	return result.Passes() && !slices.ContainsFunc(result.Differences, func(d core.Difference) bool { return d.Lacks })
}

const noExperiment = "a run without a fault that it must be compared with has no result"

// judgeByEnds compares a run with one allowed end after the other, until it passes without an accepted bug.
func (b *Model) judgeByEnds(run TestRun, end *core.End) Judgement {
	var nearest *Judgement
	obstacle, doubt := map[Test]core.Obstacle{KeptError: core.StoredError}[run.Test], ""
	for ends := b.allowedEnds(run, end); len(ends) > 0; ends = ends[1:] {
		allowed := ends[0]()
		if len(allowed.History.Workers) == 0 {
			doubt = noExperiment
			continue
		}
		j := b.compare(run, end, allowed, obstacle)
		if j.Passes && !slices.ContainsFunc(j.Harms, func(h Harm) bool { return h.Rule == core.Accepted }) {
			return j
		}
		// A call may say something else at another hour. The job without a fault at that hour tells.
		if at := slices.IndexFunc(j.Findings(), Harm.IsWording); nearest == nil && at >= 0 && run.Test == OneJob {
			calls := run.History.Calls(j.Findings()[at].Subject)
			if delay := (calls[len(calls)-1].Request.Time - j.Findings()[at].Call.Request.Time).Truncate(
				time.Minute,
			); delay > 0 {
				ends = append(ends, func() *core.End { return b.EndOf(b.lab(Experiment{Delay: delay})) })
			}
		}
		// Findings are told against the first end, as that is the one which was meant.
		if nearest == nil ||
			len(j.Findings()) == 0 && (len(nearest.Findings()) > 0 || len(j.Questions()) < len(nearest.Questions())) {
			nearest = &j
		}
	}
	if j := b.judgeAbandoned(run, end); j.Passes {
		return j
	}
	if doubt != "" && (nearest == nil || !nearest.Passes) {
		return Judgement{Doubt: doubt}
	}
	return *nearest
}

// allowedEnds returns the runs without a fault that may have the same replies as a run, the one that was meant first. Most
// judgements need only that.
func (b *Model) allowedEnds(run TestRun, end *core.End) (ends []func() *core.End) {
	known := func(e *core.End) { ends = append(ends, func() *core.End { return e }) }
	add := func(e Experiment) {
		e.Lasts = run.Lasted
		ends = append(ends, func() *core.End { return b.EndOf(b.lab(e)) })
	}
	requests := b.requestsOf(run.History)
	choices := b.choices(requests)
	// A request that has worked, and whose repeats fail for that reason, can never succeed. So to have no effects is no way out for it.
	if slices.ContainsFunc(requests, func(s sending) bool {
		refused := run.History.RefusedRepeat(s.copies)
		return refused != nil && slices.ContainsFunc(end.Facts(), func(f *core.Fact) bool {
			return f.IsTransient() && f.Place == refused.To && len(end.Lasting(f.Group)) < len(b.Usual.Lasting(f.Group))
		})
	}) {
		choices = choices[:1]
	}
	for _, withheld := range choices {
		switch {
		case run.Test != Race && len(withheld) == 0:
			if run.Lasted > 0 { // a job that was done late may not have aged yet, so the baseline's end is allowed too
				add(Experiment{})
			}
			known(b.Usual)
		case run.Test != Race:
			add(Experiment{Withheld: withheld})
		case len(requests) == 0:
			known(b.two)
			add(Experiment{Jobs: []int{2, 1}})
			add(Experiment{Jobs: []int{1, 2}})
		default:
			if len(withheld) == 0 {
				known(b.two)
			}
			all := orders(filter(requests, func(s sending) bool { return !slices.Contains(withheld, s.Request) }), nil)
			for _, order := range all[:min(len(all), maxOrders)] {
				add(Experiment{Jobs: []int{1, 2}, Withheld: withheld, Order: order})
			}
			// A worker may do the jobs after both clients have their replies, and in the other order.
			add(Experiment{Jobs: []int{2, 1}, Withheld: withheld})
			if len(all) > maxOrders {
				known(&core.End{})
			}
		}
	}
	isUndoing := func(op *history.Operation) bool { return slices.ContainsFunc(b.Known.Undoing, op.Has) }
	if payment := b.purchase(); payment != nil && run.Test != Race && run.History.Any(isUndoing) {
		add(Experiment{Refuse: payment.Group})
	}
	for _, e := range run.Orders {
		add(e)
	}
	switch run.Test {
	case Overlap:
		add(Experiment{Swap: run.Request})
	case KilledSender:
		known(b.Idle)
	}
	return ends
}

// requestsOf returns the requests of the programs that add the job.
func (b *Model) requestsOf(h history.History) (all []sending) {
	isSender := func(id history.WorkerID) bool {
		return slices.ContainsFunc(
			h.Workers,
			func(w history.Worker) bool { return w.WorkerID == id && slices.Contains(b.Senders, w.Program) },
		)
	}
	counts := map[string]int{}
	for _, copies := range h.Sendings(isSender) {
		first := copies[0]
		counts[first.Worker]++
		all = append(
			all,
			sending{
				Request{first.Worker, cmp.Or(first.Sending, counts[first.Worker])},
				copies,
				b.Told(&core.Fact{Object: history.WithoutIDs(first.Object), Copies: copies}),
			},
		)
	}
	return all
}

// sending is a request of the job with all its copies.
type sending struct {
	Request
	copies history.Sending
	told   string // see core.Model.Told
}

func (s sending) last() *history.Operation { return s.copies[len(s.copies)-1] }

func (s sending) status() int { return s.last().Meaning() }

// choices returns each set of requests that may have no effects. A refused request has none, nor has one that its
// client never sent. Those without an answer have all or none: the first set has none of them, and the last has all.
func (b *Model) choices(requests []sending) (sets [][]Request) {
	baseline := b.requestsOf(b.Baseline)
	likes := b.counterparts(requests, baseline)
	var none, unanswered []Request
	for i, s := range requests {
		like, told := likes[i], s.told
		isRepeated := slices.ContainsFunc(requests[i+1:], func(later sending) bool { // as a poll is
			return s.isRead() && later.Worker == s.Worker && later.route() == s.route()
		})
		if like == nil || isRepeated || told == history.Acknowledged ||
			like.told == told && s.status() == like.status() {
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

func (s sending) route() string { return history.WithoutIDs(s.copies[0].Label()) }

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
			isGenerated := len(later) > 0 &&
				!slices.ContainsFunc(later, func(l sending) bool { return l.route() == other.route() })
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
			sent[like.Nth], last, hasFailed = true, max(last, like.Nth), requests[i].told != like.told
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
