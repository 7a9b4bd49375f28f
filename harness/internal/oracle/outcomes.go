package oracle

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle/compare"
)

// Calibrator returns the history of a fault-free run that the oracle requests on demand. It returns an empty history if
// that run is not available.
type Calibrator func(CalibrationRun) history.History

// hasResult reports whether a Calibrator returned a real run rather than an empty history.
func hasResult(h history.History) bool { return len(h.Workers) > 0 }

// CalibrationRun specifies a fault-free run of the job, such as one with two requests swapped. The zero value specifies
// the baseline run.
type CalibrationRun struct {
	// Refuse names a call, such as stripe.pay, that gets a permanent error. The run then shows the final state of a
	// failed job.
	Refuse string
	// Jobs lists the job numbers to run sequentially; nil means only job 1. Apart restarts the workers between the
	// jobs. Next delays the second job by a few minutes, as in a run with a fault.
	Jobs  []int
	Apart bool
	Next  bool `json:",omitempty"`
	// Punctual renews the job's subscription twice, and both payments succeed at the first attempt.
	Punctual bool `json:",omitempty"`
	// Withheld lists client requests that are never delivered. Order, if set, is the delivery order of the rest.
	Withheld, Order []Request
	// Swap is the 1-based number of a request that is delivered after its successor.
	Swap int
	// Late is the 1-based number of a request of which a duplicate is delivered after the Downtime.
	Late int
	// Delay postpones the job relative to the baseline. With Next, it postpones only the second job.
	Delay time.Duration
	// With names another job that runs after this one, or before it if RivalFirst is set.
	With       string `json:",omitempty"`
	RivalFirst bool   `json:",omitempty"`
	// At is the ID of an operation in the baseline of whichever job runs first. The second job waits until the time of
	// that operation. With Deferred, it runs just before the background task that performs the operation. With Alone,
	// no second worker is started for it.
	At              int  `json:",omitempty"`
	Deferred, Alone bool `json:",omitempty"`
	// Waits is the number of a request that is delayed until after the background task that performs operation At.
	Waits int `json:",omitempty"`
	// Later and Renumbered run a pair of jobs at another date or with shifted id sequences: see compare.Samples.
	Later, Renumbered bool `json:",omitempty"`
	// Lasts is the run's duration on the virtual clock, or 0 for the default of one day: see JudgedRun.Lasted.
	Lasts time.Duration
}

// Request identifies the Nth request that a client process sends, counting from 1.
type Request struct {
	Worker string
	Nth    int
}

// String returns a key that identifies the calibration run in caches and recordings.
func (e CalibrationRun) String() string {
	text := fmt.Sprint("refuse ", e.Refuse, " jobs ", e.Jobs, e.Apart, " without ", e.Withheld, " order ", e.Order)
	text += fmt.Sprint(" swap ", e.Swap)
	if e.Next {
		text += " next"
	}
	if e.Punctual {
		text += " punctual"
	}
	if e.Late > 0 {
		text += fmt.Sprint(" late ", e.Late)
	}
	if e.Delay > 0 {
		text += fmt.Sprint(" after ", e.Delay)
	}
	if e.With != "" || e.At != 0 {
		text += fmt.Sprint(" with ", e.With, " ", e.RivalFirst)
		text += fmt.Sprint(" at ", e.At, e.Deferred, e.Alone, e.Waits)
		text += fmt.Sprint(" sample ", e.Later, e.Renumbered)
	}
	if e.Lasts > 0 {
		text += fmt.Sprint(" lasts ", e.Lasts)
	}
	return text
}

// maxOrders limits how many serial orders of requests are run for one race. If there are more, and none of those run
// matches, the race is inconclusive.
const maxOrders = 12

// Judge compares the final state of a run with each valid outcome, and returns the judgement for the closest one.
func (b *Model) Judge(run JudgedRun) Judgement { return b.withHypotheses(run, b.judgeByKind(run)) }

// judgeByKind judges a run with the comparison or check that suits its RunKind. Unlike Judge, it does not try whether
// an answer from the user would make the findings harmless.
func (b *Model) judgeByKind(run JudgedRun) Judgement {
	end := b.FinalStateOf(run.History)
	checked := b.toCheck(run, end)
	switch run.RunKind {
	case BaselineOnly:
		return b.judgementOf(run, b.CheckTwice(checked), nil)
	case TwoJobs, EqualAmounts:
		return b.judgeTwoJobs(run, checked)
	case NoJob:
		return b.compare(run, end, b.StartState, noObstacle)
	case NextJob:
		return b.judgeNextJob(run, checked)
	case Interleaving:
		return b.judgeInterleaving(run)
	case Decline:
		return b.judgeDecline(run, checked)
	case LatePayment:
		if run.History.Any(findsPageClosed) {
			return b.judgeDecline(run, checked) // the program expired the payment page
		}
	case Billed, Ended, Resubscribed, Recovered:
		return b.judgeSubscription(run, checked)
	case BuyerLeaves:
		return b.judgeLeaving(run, end)
	case ClientStops:
		return b.judgeStoppedClient(run, end)
	case Swapped:
		return b.judgeSwap(run, end)
	case Missed:
		isSenderWithoutError := func(w history.Worker) bool {
			return slices.Contains(b.Senders, w.Program) && w.Succeeded()
		}
		if slices.ContainsFunc(run.History.Workers, isSenderWithoutError) {
			return b.compare(run, end, b.BaselineState, noObstacle)
		}
	}
	if late, like := b.lateFailure(run.History); late != nil && run.RunKind == OneJob {
		return b.judgeLateRetry(run, end, late, like)
	}
	return b.judgeByOutcomes(run, end)
}

// EndsLikeBaseline reports whether a run's final state matches that of the baseline, or that of the two-job sample if
// hasTwoJobs is set. Other valid outcomes do not count.
func (b *Model) EndsLikeBaseline(h history.History, hasTwoJobs bool) bool {
	wanted := b.BaselineState
	if hasTwoJobs {
		wanted = b.two
	}
	run := b.toCheck(JudgedRun{History: h}, b.FinalStateOf(h))
	run.Results = nil // disables the charge and response checks
	result := b.Compare(run, wanted)
	isIncomplete := func(d compare.Difference) bool { return d.Incomplete }
	return result.Passes() && !slices.ContainsFunc(result.Differences, isIncomplete)
}

const noCalibration = "a fault-free run that is needed for the comparison has no result"

// noObstacle means that a correct program can finish the job despite the fault.
const noObstacle compare.Obstacle = ""

// judgeByOutcomes compares a run with each valid outcome in turn, until one matches without relying on an accepted bug.
// If none does, it returns the judgement for the closest.
func (b *Model) judgeByOutcomes(run JudgedRun, end *compare.FinalState) Judgement {
	var search nearest
	obstacle := noObstacle
	if run.RunKind == StoredError {
		obstacle = compare.StoredError
	}
	for ends := b.validOutcomes(run, end); len(ends) > 0; ends = ends[1:] {
		allowed := ends[0].end()
		if !hasResult(allowed.History) {
			search.inconclusive = noCalibration
			continue
		}
		j := b.compare(run, end, allowed, obstacle)
		if j.isClean() {
			return j
		}
		// A call's text or a number may depend on the time. Compare with a fault-free run that is delayed by as much as
		// this run was, and use that result instead.
		if like := ends[0].like; like != nil && like.Delay == 0 && j.delay > 0 {
			later := *like
			later.Delay = j.delay
			if allowed = b.finalStateOf(later); !hasResult(allowed.History) {
				search.inconclusive = noCalibration
			} else if j = b.compare(run, end, allowed, obstacle); j.isClean() {
				return j
			}
		}
		search.add(j)
	}
	if j := b.judgeAbandoned(run, end); j.Passes {
		return j
	}
	if j := b.judgeInTurns(run); j.Passes {
		return j
	}
	return search.result()
}

// isClean reports whether the run passes without relying on an `accept` entry.
func (j Judgement) isClean() bool {
	return j.Passes && !slices.ContainsFunc(j.Anomalies, func(h Anomaly) bool { return h.Rule == compare.Accepted })
}

// nearest tracks the best judgement while a run is compared with several valid outcomes.
type nearest struct {
	best         *Judgement
	inconclusive string // why one of the valid outcomes is unknown
}

// add keeps j if it is better than the best judgement so far. A pass is best, followed by the fewest questions without
// a finding.
//
// Among judgements with findings, the first is kept, because it compares the run with the intended outcome. A later one
// wins only if its sole finding is that a customer paid and got nothing, which is clearer than a list of wrong amounts
// and missing rows.
func (n *nearest) add(j Judgement) {
	isBetter := func(old *Judgement) bool {
		switch {
		case old.Passes:
			return false
		case len(j.Findings()) > 0:
			return len(old.Findings()) > 0 && j.hasOnlyUnearned() && !old.hasOnlyUnearned()
		}
		return len(old.Findings()) > 0 || len(j.Questions()) < len(old.Questions())
	}
	if n.best == nil || isBetter(n.best) {
		n.best = &j
	}
}

// hasOnlyUnearned reports whether the only finding is a charge that buys nothing, even in the fault-free run.
func (j Judgement) hasOnlyUnearned() bool {
	findings := j.Findings()
	return len(findings) == 1 && findings[0].Shape == Unearned
}

func (n *nearest) result() Judgement {
	if n.best == nil || n.inconclusive != "" && !n.best.Passes {
		return Judgement{Inconclusive: n.inconclusive}
	}
	return *n.best
}

// validOutcome is a final state that a correct program may reach. It is computed lazily.
type validOutcome struct {
	// end returns the final state, and requests the calibration run if necessary.
	end func() *compare.FinalState
	// like is the calibration run that produces this state, or nil if it is not to be rerun with a delay.
	like *CalibrationRun
}

func (b *Model) outcomeOf(e CalibrationRun) validOutcome {
	return validOutcome{func() *compare.FinalState { return b.finalStateOf(e) }, &e}
}

func known(end *compare.FinalState, like *CalibrationRun) validOutcome {
	return validOutcome{func() *compare.FinalState { return end }, like}
}

// finalStateOf returns the final state of a calibration run. Its History is empty if the run is not available.
func (b *Model) finalStateOf(e CalibrationRun) *compare.FinalState {
	switch e.String() {
	case CalibrationRun{}.String():
		return b.BaselineState
	case CalibrationRun{Refuse: b.payment}.String():
		if b.RefusedState != nil {
			return b.RefusedState
		}
	}
	return b.FinalStateOf(b.calibrate(e))
}

// validOutcomes returns the final states of the fault-free runs that are consistent with the responses in run. The
// intended outcome comes first, and is the only one that most judgements need.
func (b *Model) validOutcomes(run JudgedRun, end *compare.FinalState) (ends []validOutcome) {
	add := func(e CalibrationRun) {
		e.Lasts = run.Lasted
		ends = append(ends, b.outcomeOf(e))
	}
	requests := b.requestsOf(run.History)
	choices := b.withholdableSets(requests)
	if b.hasDiscardedItsWork(end, requests) {
		choices = choices[:1]
	}
	for _, withheld := range choices {
		switch {
		case run.RunKind == Race || run.RunKind == NextJob:
			ends = append(ends, b.outcomesOfTwoJobs(run, requests, withheld)...)
		case len(withheld) == 0 && run.Lasted > 0:
			// A 30-day run may finish its job on the last day. Its rows are then fresh, as in the one-day baseline and
			// unlike in a 30-day one. So both final states are valid.
			add(CalibrationRun{})
			ends = append(ends, known(b.BaselineState, nil))
		default:
			add(CalibrationRun{Withheld: withheld})
		}
	}
	if payment := b.refundedPayment(run.History); payment != nil && payment.Call.Call.ByBuyer && run.RunKind != Race {
		add(CalibrationRun{Refuse: payment.Group})
	}
	if run.RunKind == OneJob && b.mayEndAsRefused(requests) {
		ends = append(ends, known(b.RefusedState, nil))
	}
	for _, e := range run.Orders {
		add(e)
	}
	switch run.RunKind {
	case Overlap:
		add(CalibrationRun{Swap: run.Request})
	case KilledSender:
		ends = append(ends, known(b.IdleState, nil))
	}
	return ends
}

// outcomesOfTwoJobs returns the valid final states of a run with two jobs. They come from fault-free runs that omit the
// requests in withheld, such as those that the server rejected.
func (b *Model) outcomesOfTwoJobs(run JudgedRun, requests []clientRequest, withheld []Request) (ends []validOutcome) {
	add := func(e CalibrationRun) {
		e.Lasts, e.Withheld = run.Lasted, withheld
		ends = append(ends, b.outcomeOf(e))
	}
	if run.RunKind == NextJob {
		// A server that responds with 500 to every request after the fault, including the second job's, must not pass.
		// So only a client that started before the second job may have requests without effects.
		next := run.History.Marked(history.NextMark).After
		withheld = items.Filter(withheld, func(r Request) bool {
			return slices.ContainsFunc(requests, func(s clientRequest) bool {
				return s.Worker == r.Worker && s.attempts[0].Request.Sequence <= next
			})
		})
	}
	if len(withheld) == 0 {
		ends = append(ends, known(b.two, nil))
	}
	var all [][]Request
	switch {
	case run.RunKind == NextJob:
		add(CalibrationRun{Jobs: []int{1, 2}, Next: true})
	case len(requests) > 0:
		all = orders(
			items.Filter(requests, func(s clientRequest) bool { return !slices.Contains(withheld, s.Request) }),
			nil,
		)
	}
	for _, order := range all[:min(len(all), maxOrders)] {
		add(CalibrationRun{Jobs: []int{1, 2}, Order: order})
	}
	// A worker may process the jobs asynchronously, in the reverse order of their requests.
	add(CalibrationRun{Jobs: []int{2, 1}})
	if len(all) > maxOrders {
		ends = append(ends, known(&compare.FinalState{}, nil))
	} else if run.RunKind == Race && len(requests) == 0 {
		add(CalibrationRun{Jobs: []int{1, 2}})
	}
	return ends
}

// hasDiscardedItsWork reports whether a request took effect, its retries failed because of that, and the program then
// deleted the result.
//
// Suppose that an S3 upload completes and the reply is lost. S3 rejects the retry because the upload is already
// complete, so the program deletes the file and responds with 500. A request that ends with 500 may normally have no
// effect. This one can never succeed, so the final state without it is not a valid outcome.
func (b *Model) hasDiscardedItsWork(end *compare.FinalState, requests []clientRequest) bool {
	return slices.ContainsFunc(requests, func(s clientRequest) bool {
		refused := end.History.RejectedRetry(s.attempts)
		return refused != nil && slices.ContainsFunc(end.Entities(), func(f *compare.Entity) bool {
			return f.IsTransient() && f.Place == refused.To &&
				len(end.Remaining(f.Group)) < len(b.BaselineState.Remaining(f.Group))
		})
	})
}

// refundedPayment returns the baseline's payment call if the run h contains a refund, or nil. A charge that the program
// itself makes is not returned if the baseline contains a refund too.
func (b *Model) refundedPayment(h history.History) *compare.Entity {
	undoes := func(op *history.Operation) bool { return slices.ContainsFunc(b.Known.Undoing, op.Has) }
	if !h.Any(undoes) {
		return nil
	}
	if charges := b.ChargesIn(b.BaselineState); len(charges) > 0 && !b.Baseline.Any(undoes) {
		return cmp.Or(b.purchase(), charges[0])
	}
	return b.purchase()
}

// mayEndAsRefused reports whether the final state after a declined payment is a valid outcome. A client must have
// received a rejection, and the decline must only roll the job back: a shop may reopen the basket, but may not keep the
// stock that it reserved.
func (b *Model) mayEndAsRefused(requests []clientRequest) bool {
	isRefused := func(s clientRequest) bool { return s.outcome == history.Refused && !s.isRead() }
	keepsResult := func(f *compare.Entity) bool {
		isChanged := func(name string) bool { return f.Final()[name] != f.States[0][name] && b.IsResult(f, name) }
		if f.Added {
			return f.IsRecord() && !f.IsTransient() && b.IsResult(f, compare.Whole)
		}
		return slices.ContainsFunc(f.Fields(), isChanged)
	}
	hasRefusal := b.RefusedState != nil && slices.ContainsFunc(requests, isRefused)
	if !hasRefusal || slices.ContainsFunc(b.RefusedState.Own(), keepsResult) {
		return false
	}
	differences := b.Compare(compare.Run{FinalState: b.RefusedState}, b.BaselineState).Differences
	return !slices.ContainsFunc(differences, func(d compare.Difference) bool {
		return d.Entity().IsRecord() && !d.Incomplete && b.IsResult(d.Entity(), d.Field)
	})
}

// requestsOf returns the HTTP requests in h that the job's clients sent.
func (b *Model) requestsOf(h history.History) (all []clientRequest) {
	isSender := func(id history.WorkerID) bool {
		return slices.ContainsFunc(h.Workers, func(w history.Worker) bool {
			return w.WorkerID == id && slices.Contains(b.Senders, w.Program)
		})
	}
	counts := map[string]int{}
	for _, copies := range h.ClientRequests(isSender) {
		first := copies[0]
		counts[first.Worker]++
		all = append(all, clientRequest{
			Request:  Request{first.Worker, cmp.Or(first.Sending, counts[first.Worker])},
			attempts: copies,
			outcome:  b.ClientOutcome(&compare.Entity{Object: history.WithoutIDs(first.Object), Copies: copies}),
		})
	}
	return all
}

// clientRequest is one logical request of the job, including its retries and duplicates.
type clientRequest struct {
	Request
	attempts history.ClientRequest
	outcome  string // see compare.Model.ClientOutcome
}

func (s clientRequest) last() *history.Operation { return s.attempts[len(s.attempts)-1] }

func (s clientRequest) status() int { return s.last().EffectiveStatus() }

// seemsDone reports whether the client believes that the request took effect. All its effects must then exist.
func (s clientRequest) seemsDone() bool {
	return s.outcome == history.Acknowledged || s.attempts.FindsItDeleted()
}

// withholdableSets returns each set of requests that may validly have had no effect. Rejected and unsent requests are
// in every set. A request with an unknown outcome may or may not have taken effect: the first set contains none of
// these, and the last contains all.
//
// For example, if request 1 is rejected and requests 2 and 3 time out, the sets are {1}, {1, 3} and {1, 2, 3}.
func (b *Model) withholdableSets(requests []clientRequest) (sets [][]Request) {
	baseline := b.requestsOf(b.Baseline)
	likes := b.counterparts(requests, baseline)
	var none, unanswered []Request
	for i, s := range requests {
		like, told := likes[i], s.outcome
		isRepeated := slices.ContainsFunc(requests[i+1:], func(later clientRequest) bool { // polling
			return s.isRead() && later.Worker == s.Worker && later.route() == s.route()
		})
		if like == nil || isRepeated {
			continue
		}
		hasUsualReply := like.outcome == told && s.status() == like.status()
		if s.seemsDone() || hasUsualReply {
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

func (s clientRequest) isRead() bool { return s.attempts[0].Verb == http.MethodGet }

func workersOf(requests []clientRequest) map[string]bool {
	workers := map[string]bool{}
	for _, s := range requests {
		workers[s.Worker] = true
	}
	return workers
}

func (s clientRequest) route() string { return history.WithoutIDs(s.attempts[0].Label()) }

// counterparts returns, for each request, the corresponding request in another run (others), or nil.
//
// Positions are not enough: a client may poll any number of times or skip a step, and a browser fetches in any order.
// So a GET is paired with the last GET of its route before the next non-GET request. Any other request is paired with
// the next one of its route. If others contains POST /orders and then GET /orders/1 twice, every poll after the POST is
// paired with the second GET.
func (b *Model) counterparts(requests, others []clientRequest) []*clientRequest {
	later := b.requestsOf(b.Later)
	likes, next := make([]*clientRequest, len(requests)), map[string]int{} // by client: where to resume in others
	for i, s := range requests {
		for at := next[s.Worker]; at < len(others); at++ {
			other := &others[at]
			if s.isRead() && !other.isRead() {
				break
			}
			hasItsRoute := func(l clientRequest) bool { return l.route() == other.route() }
			isGenerated := len(later) > 0 && !slices.ContainsFunc(later, hasItsRoute)
			mayBeSameRoute := isGenerated && other.attempts[0].Verb == s.attempts[0].Verb
			if other.route() != s.route() && !mayBeSameRoute {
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

// unsent returns the baseline's requests that a client skipped, for example because it gave up after an error or a
// failed assertion.
func unsent(
	worker string,
	requests []clientRequest,
	likes []*clientRequest,
	baseline []clientRequest,
) (left []Request) {
	sent, last, hasFailed := map[int]bool{}, 0, false
	for i, like := range likes {
		if like != nil && requests[i].Worker == worker {
			sent[like.Nth], last, hasFailed = true, max(last, like.Nth), requests[i].outcome != like.outcome
		}
	}
	for _, s := range baseline {
		hasFailed = hasFailed || s.Nth > last && !s.isRead()
		isAfterFailure := s.Nth > last && hasFailed
		if !sent[s.Nth] && (!s.isRead() || isAfterFailure) {
			left = append(left, Request{worker, s.Nth})
		}
	}
	return left
}

// orders returns the linearizations of the requests in left, each prefixed with done. They preserve real-time order and
// each client's own order. The first one is the order of the responses.
func orders(left []clientRequest, done []Request) (all [][]Request) {
	if len(left) == 0 {
		return [][]Request{done}
	}
	end := func(s clientRequest) int { return max(s.last().Reply.Sequence, s.last().Request.Sequence) }
	next := items.Filter(left, func(s clientRequest) bool {
		return !slices.ContainsFunc(left, func(other clientRequest) bool {
			return end(other) < s.attempts[0].Request.Sequence || other.Worker == s.Worker && other.Nth < s.Nth
		})
	})
	slices.SortFunc(next, func(a, b clientRequest) int { return cmp.Compare(end(a), end(b)) })
	// A read does not affect the final state, so its position does not matter.
	if at := slices.IndexFunc(next, clientRequest.isRead); at == 0 {
		next = next[:1]
	}
	for _, s := range next {
		if len(all) <= maxOrders {
			rest := items.Filter(left, func(other clientRequest) bool { return other.Request != s.Request })
			all = append(all, orders(rest, append(slices.Clone(done), s.Request))...)
		}
	}
	return all
}
