package plan

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario/yaml"
)

// This file checks that a hold has had its effect, and derives the further runs that it needs otherwise.

// rivalry is what a fault knows about the work that runs while its point is held.
type rivalry struct {
	// allowsSecond is true if a second instance of the held server could handle the rival request.
	allowsSecond bool
	// lasts is how long the rival takes without a fault. It has waited for the held operation if it takes longer.
	lasts time.Duration
	// statuses are the responses that the scenario expects for it.
	statuses []int
	// worker runs the rival, if that is a command. isServer is true if the held worker gets requests.
	worker   string
	isServer bool
	// isUnseen is true if a worker may use a store without an event.
	isUnseen bool
}

// sendsRival lists the rows in which a request or a webhook comes while a handler is held.
var sendsRival = []FaultID{
	concurrentRequest, "concurrent-webhook", "return-during-webhook", "expired-lock", sideDuringSide,
	rowAfterRow,
}

func (pl *Plan) rivalryOf(f Fault, p Point) (r rivalry) {
	r.isUnseen = pl.hasEmbeddedStore()
	r.allowsSecond = slices.Contains(sendsRival, f.FaultID) && pl.allowsSecondServer(p)
	sides, _ := raceOf(pl.Workload, p)
	for _, op := range pl.History.Operations {
		if !op.IsInput() || !op.Replied() {
			continue
		}
		r.isServer = r.isServer || op.To == p.Origin || op.To == pl.History.ProgramOf(p.Origin)
		if op.Request.Sequence < p.Request.Sequence && p.Request.Sequence < op.Reply.Sequence {
			r.lasts = max(r.lasts, op.Reply.Time-op.Request.Time)
		}
	}
	if f.FaultID != sideDuringSide {
		return r
	}
	for _, side := range []int{sides.first, sides.second} { // the second one may have had nothing left to do
		if !pl.isTimerSide(side) {
			r.lasts = max(r.lasts, pl.History.Steps[side+1].Time-pl.History.Steps[side].Time)
		}
	}
	if other, isSend := pl.steps[sides.second].Action.(*step.Send); isSend {
		r.statuses = other.Status
	}
	r.worker = pl.commandOf(sides.second)
	return r
}

// WithShorterHold returns the fault with a hold that ends before the timeout that p has caused in the run h, or false
// if it has caused none. Other kinds of fault are about timeouts, so such a run must not be judged.
func (p Planned) WithShorterHold(h history.History) (Planned, bool) {
	release, hold, exists := h.Release()
	if !exists || p.rival == noRival || p.passesTime {
		return p, false
	}
	p.shorterHold = 0
	shorten := func(to time.Duration) {
		if to = max(to.Truncate(time.Millisecond), time.Millisecond); p.shorterHold == 0 || to < p.shorterHold {
			p.shorterHold = to
		}
	}
	if release.GivenUp {
		shorten((release.Time - hold.Time) / 2)
	}
	for _, op := range h.Operations {
		began, hasFailed := p.failureOf(op, hold)
		if waited := op.Reply.Time - began - p.rivalry.lasts; hasFailed && waited >= step.BriefQuiet {
			shorten(min(p.rivalry.lasts+waited/2, op.Reply.Time-hold.Time-waited/2))
		}
	}
	return p, p.shorterHold > 0
}

// failureOf reports whether op shows that one side has failed during the hold, and returns when that side began.
func (p Planned) failureOf(op *history.Operation, hold history.Hold) (began time.Duration, hasFailed bool) {
	switch {
	case !hold.Contains(op.Reply.Sequence):
		return 0, false
	case op.Kind == history.Exit:
		return hold.Time, (op.Worker == hold.Worker || op.Worker == p.rivalry.worker) && op.Verb != "exit 0"
	}
	return op.Request.Time, op.IsInput() && p.mayBeTimeout(op)
}

// mayBeTimeout reports whether the response to a request may say that it has waited too long.
func (p Planned) mayBeTimeout(op *history.Operation) bool {
	status := op.EffectiveStatus()
	if len(p.rivalry.statuses) > 0 {
		return !slices.Contains(p.rivalry.statuses, op.Status)
	}
	return status == 0 || status >= http.StatusInternalServerError ||
		slices.Contains([]int{http.StatusRequestTimeout, http.StatusLocked, http.StatusTooManyRequests}, status)
}

// WithLeastHold returns the fault with a hold that ends as soon as the rival has got as far as in the run h. It returns
// false unless a request has failed after a longer hold, as one does that notices its deadline only then.
func (p Planned) WithLeastHold(h history.History) (Planned, bool) {
	release, hold, exists := h.Release()
	if !exists || p.rival == noRival || p.passesTime {
		return p, false
	}
	hasFailed := h.Any(func(op *history.Operation) bool {
		return op.IsInput() && op.Request.Sequence <= hold.End && hold.IsOpen(op) && p.mayBeTimeout(op)
	})
	last, seen := hold.Time, map[string]bool{}
	for _, op := range hold.Meanwhile().Operations {
		own := op.Worker + op.Shape()
		if !op.Reply.Idle || !seen[own] { // a poll is no progress
			last = max(last, op.Request.Time)
		}
		if seen[own] = true; op.IsInput() && !hold.IsOpen(op) {
			last = max(last, op.Reply.Time)
		}
	}
	p.shorterHold = (last - hold.Time + step.BriefQuiet).Truncate(time.Millisecond)
	return p, hasFailed && p.shorterHold+step.BriefQuiet < release.Time-hold.Time
}

// holdIn returns the hold of p in the run h, or false if that has not been released.
func (p Planned) holdIn(h history.History) (history.Hold, bool) {
	if p.PointKind == atInsert {
		return p.holdOfRow(h)
	}
	_, hold, exists := h.Release()
	return hold, exists
}

// WithSecondInstance returns the fault that sends the rival request to a second instance of the held server, or false
// if the run h shows no need for it.
func (p Planned) WithSecondInstance(h history.History) (Planned, bool) {
	hold, exists := p.holdIn(h)
	if !exists || !p.rivalry.allowsSecond || p.needsSecondServer || !hold.MayBeDecidedInProcess() {
		return p, false
	}
	p.needsSecondServer, p.shorterHold = true, 0
	return p, true
}

// SecondInstance returns the worker of which the fault starts another instance, or "".
func (p Planned) SecondInstance() string {
	switch {
	case p.needsSecondServer:
		return p.Worker
	case p.hasTwoWorkers:
		return p.Origin
	}
	return ""
}

// NeedsSecondWorker reports whether every fault of a kind starts a second instance of a worker.
func NeedsSecondWorker(kind string) bool {
	return !slices.ContainsFunc(Faults, func(f Fault) bool { return f.Kind == kind && !f.hasTwoWorkers })
}

// HasOnlyWaited reports whether the rival request of p has waited inside the held server throughout the run h, without
// a query, and no second instance can take it.
func (p Planned) HasOnlyWaited(h history.History) bool {
	_, hold, exists := h.Release()
	if !exists || !slices.Contains(sendsRival, p.FaultID) || p.rivalry.allowsSecond || p.rivalry.isUnseen {
		return false
	}
	meanwhile := hold.Meanwhile()
	return meanwhile.Where((*history.Operation).IsInput).Any(hold.IsOpen) && !meanwhile.Any((*history.Operation).UsesServer)
}

// HasAdded reports whether the run h has got as far as starting the second instance.
func (p Planned) HasAdded(h history.History) bool {
	return h.ProgramOf(p.workload.unusedName(p.SecondInstance())) != ""
}

// IsStandby reports whether the instance that p has added in the run h has used a store. If it did not get ready, then
// it waits for a lock there.
func (p Planned) IsStandby(h history.History) bool {
	second := p.workload.unusedName(p.SecondInstance())
	return h.Any(func(op *history.Operation) bool { return op.Worker == second && op.Kind == history.Query })
}

// WhyNoRival says why the second worker of p has had no effect in the run h, or returns "". isImpossible is true if
// the program rules that effect out.
func (p Planned) WhyNoRival(h history.History) (why string, isImpossible bool) {
	if !p.hasTwoWorkers || p.rivalry.isUnseen {
		return "", false
	}
	second := history.WorkerID{Worker: p.workload.unusedName(p.Origin), Incarnation: 1}
	begin := slices.IndexFunc(h.Steps, func(s history.Step) bool { return s.Kind == "breakpoint" })
	end := slices.IndexFunc(h.Steps[begin+1:], func(s history.Step) bool {
		return s.Kind == "release" || s.Kind == "continue"
	})
	if begin < 0 || end < 0 {
		return "", false
	}
	last := h.Steps[begin+1+end]
	own := h.Of(second).Where(func(op *history.Operation) bool {
		return op.Request.Sequence <= last.After && (op.Kind != history.Exit || op.Reply.Sequence <= last.After)
	})
	if own.Any(func(op *history.Operation) bool { return op.Kind != history.Exit }) {
		return "", false
	}
	lasted := (last.Time - h.Steps[begin].Time).Round(time.Second)
	switch {
	case len(own.Operations) > 0:
		return fmt.Sprintf("the second worker ended (%s) without using a store", own.Operations[0].Verb), false
	case p.rivalry.isServer:
		return "a second server does nothing without a request", true
	case lasted < maxHold:
		return "a timeout or a lease ends the hold before the second worker uses a store", true
	}
	return "the second worker used no store in " + yaml.DurationText(lasted), false
}

// startSecondServer routes further requests to a new instance of the held server.
func (s *script) startSecondServer(worker string) {
	second := s.secondStart(worker)
	second.Preferred = true
	s.add("start", second)
	s.hasSecondServer = true
}

// WhyUnreachable returns why the fault itself may keep its point from being reached, or "".
func (p Planned) WhyUnreachable() string {
	if p.FaultID == "webhooks-after-commit" {
		return "while the webhooks are delayed, no request makes that write"
	}
	return ""
}
