package plan

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file reads from the history of a run whether its fault has had its effect, and derives the further runs that it
// needs otherwise. It never looks at a check.

// MaxAttempts is how often a fault is tried before it counts as not injected, and how often a hold is shortened.
const MaxAttempts = 3

// rivalry is what a fault knows about the work that runs while its point is held.
type rivalry struct {
	// allowsSecond is true if a second instance of the held program could handle the rival request.
	allowsSecond bool
	// lasts is how long the rival takes without a fault. It has waited for the held operation if it takes longer.
	lasts time.Duration
	// statuses are the responses that the scenario expects for it.
	statuses []int
	// worker runs the rival, if that is a command. isServer is true if the held worker gets requests.
	worker   string
	isServer bool
	// ownsPartition is true if the held worker has its job from a broker that gives each partition to one consumer.
	ownsPartition bool
	// isUnseen is true if a worker may use a store without an event.
	isUnseen bool
	// crashes has the crashOf each failed exit of the held worker in the baseline, such as at an input that kills it.
	crashes []string
}

// crashOf describes a failed exit by its status and the process's last request. It is empty for any other operation.
func crashOf(h history.History, exit *history.Operation) string {
	if exit.Kind != history.Exit || exit.IsCleanExit() {
		return ""
	}
	for _, op := range slices.Backward(h.Operations) {
		if op.WorkerID == exit.WorkerID && op.Kind != history.Exit {
			return exit.Verb + " after " + op.Shape()
		}
	}
	return exit.Verb
}

func (pl *Plan) rivalryOf(f Fault, p Point) (r rivalry) {
	r.isUnseen = pl.hasEmbeddedStore()
	r.allowsSecond = f.sendsRequest && pl.allowsSecondInstance(p)
	received := cmp.Or(p.Past.Received, &p)
	r.ownsPartition = received.Store != nil && received.Store.Rebalances
	sides, _ := raceOf(pl.Workload, p)
	lastStep := pl.History.Steps[len(pl.History.Steps)-1] // the workers are killed after it
	for _, op := range pl.History.Operations {
		if crash := crashOf(pl.History, op); crash != "" && op.Worker == p.Origin && op.Reply.Sequence <= lastStep.After {
			r.crashes = append(r.crashes, crash)
		}
		if !op.IsInput() || !op.Replied() {
			continue
		}
		r.isServer = r.isServer || op.To == p.Origin || op.To == pl.History.ProgramOf(p.Origin)
		if op.Request.Sequence < p.Request.Sequence && p.Request.Sequence < op.Reply.Sequence {
			r.lasts = max(r.lasts, op.Reply.Time-op.Request.Time)
		}
	}
	if !f.holdsSide() {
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

// Review is what the history of a run shows about its fault.
type Review struct {
	// Missed says why the rival has not had its turn, although the fault's steps have run. Impossible says so instead if
	// the history shows that the programs rule it out.
	Missed, Impossible string
	// Unreachable says what in the history has kept the fault's steps from running. It is empty if chance may have.
	Unreachable string

	// ShorterHold is a length of the hold that avoids the timeout of a side, or 0 if the hold has caused none.
	ShorterHold time.Duration
	// LeastHold is a length after which the rival had got as far as it could. It is 0 unless a request has failed after a
	// longer hold, as one does that notices its deadline only then.
	LeastHold time.Duration
	// HasFailedRequest is true if a request that overlaps the hold has a response that a timeout can cause.
	HasFailedRequest bool
}

// Review returns what the run h of p shows.
func (p Planned) Review(h history.History) (r Review) {
	h = h.OfFault(len(p.WithEarlier()))
	r.Unreachable = p.whyUnreachable(h)
	r.Missed, r.Impossible = p.whyNoSecondWorker(h)
	if r.Missed == "" {
		r.Impossible = cmp.Or(r.Impossible, p.whyOnlyWaited(h), p.whyNotOvertaken(h))
	}
	// The other faults with a rival are about timeouts, so their responses are judged too.
	// So are those of a side that has lost its lock, and gives up however short the hold is.
	alwaysGivesUp := p.losesLock && p.shortenings == MaxAttempts
	mayTimeOut := p.passesTime || alwaysGivesUp
	if release, hold, exists := h.Release(); exists && p.rival != noRival && !mayTimeOut {
		r.ShorterHold = p.shorterHoldIn(release, hold)
		r.LeastHold = p.leastHoldIn(release, hold)
		r.HasFailedRequest = h.Any(func(op *history.Operation) bool {
			endedEarlier := op.Replied() && op.Reply.Sequence <= hold.Sequence
			overlaps := op.Request.Sequence <= hold.End && !endedEarlier
			return op.IsInput() && overlaps && p.mayBeTimeout(op)
		})
	}
	return r
}

// Again returns the next attempt at p, or false if there is none. If shorterHold is not 0, a side has timed out.
// Otherwise the run has missed its point, which chance may decide.
func (p Planned) Again(shorterHold time.Duration) (Planned, bool) {
	if shorterHold > 0 {
		p.shorterHold = shorterHold
		p.shortenings++
		return p, p.shortenings <= MaxAttempts
	}
	// The last attempt does not look for the state that the statement writes, since that word may be a generated one.
	if p.misses++; p.isLastAttempt() && p.address.Contains != "" && p.plainAddress.Nth > 0 {
		p.address = p.plainAddress
	}
	return p, p.misses < MaxAttempts
}

func (p Planned) isLastAttempt() bool { return p.misses == MaxAttempts-1 }

// shorterHoldIn returns Review.ShorterHold.
func (p Planned) shorterHoldIn(release history.Step, hold history.Hold) (shorter time.Duration) {
	shorten := func(to time.Duration) {
		to = max(to.Truncate(time.Millisecond), time.Millisecond)
		if shorter == 0 || to < shorter {
			shorter = to
		}
	}
	if release.GivenUp {
		shorten((release.Time - hold.Time) / 2)
	}
	for _, op := range hold.History.Operations {
		began, hasFailed := p.failureOf(op, hold)
		if waited := op.Reply.Time - began - p.rivalry.lasts; hasFailed && waited >= step.BriefQuiet {
			shorten(min(p.rivalry.lasts+waited/2, op.Reply.Time-hold.Time-waited/2))
		}
	}
	return shorter
}

// failureOf reports whether op shows that one side has failed during the hold, and returns when that side began.
func (p Planned) failureOf(op *history.Operation, hold history.Hold) (began time.Duration, hasFailed bool) {
	switch {
	case !hold.Contains(op.Reply.Sequence):
		return 0, false
	case op.Kind == history.Exit:
		isOfSide := op.Worker == hold.Worker || op.Worker == p.rivalry.worker
		return hold.Time, isOfSide && !op.IsCleanExit()
	}
	return op.Request.Time, op.IsInput() && p.mayBeTimeout(op)
}

// mayBeTimeout reports whether the response to a request may say that it has waited too long.
func (p Planned) mayBeTimeout(op *history.Operation) bool {
	status := op.EffectiveStatus()
	if len(p.rivalry.statuses) > 0 && !scenario.IsSuccess(status) {
		return !slices.Contains(p.rivalry.statuses, op.Status)
	}
	return status == 0 || status >= http.StatusInternalServerError ||
		slices.Contains([]int{http.StatusRequestTimeout, http.StatusLocked, http.StatusTooManyRequests}, status)
}

// leastHoldIn returns Review.LeastHold.
func (p Planned) leastHoldIn(release history.Step, hold history.Hold) time.Duration {
	failsAfterRelease := hold.History.Any(func(op *history.Operation) bool {
		if !op.IsInput() || op.Request.Sequence > hold.End {
			return false
		}
		return hold.IsOpen(op) && p.mayBeTimeout(op)
	})
	last := hold.Time
	seen := map[string]bool{}
	for _, op := range hold.Meanwhile().Operations {
		own := op.Worker + op.Shape()
		if !op.Reply.Idle || !seen[own] { // a poll is no progress
			last = max(last, op.Request.Time)
		}
		seen[own] = true
		if op.IsInput() && !hold.IsOpen(op) {
			last = max(last, op.Reply.Time)
		}
	}
	least := (last - hold.Time + step.BriefQuiet).Truncate(time.Millisecond)
	if !failsAfterRelease || least+step.BriefQuiet >= release.Time-hold.Time {
		return 0
	}
	return least
}

// AddedInstance returns the program of which p has started a further instance in the run h, or "".
func (p Planned) AddedInstance(h history.History) string {
	if !p.hasSecondInstance && !p.hasTwoWorkers {
		return ""
	}
	return h.ProgramOf(p.workload.unusedName(p.Origin))
}

// LongHold is a hold for a second worker that may have outlasted a job's lease, which the held program has not declared.
type LongHold struct {
	Program string
	Length  time.Duration
}

// shortestLease is that of common job libraries.
const shortestLease = 10 * time.Second

// LongHold returns the hold of p in the run h, or the zero value if that is no long one.
func (p Planned) LongHold(h history.History) LongHold {
	release, hold, exists := h.Release()
	if !exists || !p.holdsJobForRival() {
		return LongHold{}
	}
	long := LongHold{h.ProgramOf(p.Worker), (release.Time - hold.Time).Round(time.Second)}
	program, _ := yaml.Get(p.workload.scenario.System.Programs, long.Program)
	if program.Lease > 0 || long.Length < shortestLease {
		return LongHold{}
	}
	return long
}

// holdsJobForRival reports whether p holds a claimed background job for another worker, and is not meant to expire its lease.
func (p Planned) holdsJobForRival() bool {
	return p.isInClaimedJob() && p.rival == sameWork && !p.passesTime
}

// NeedsSecondWorker reports whether every fault of a kind needs a second instance of a worker.
func NeedsSecondWorker(kind string) bool {
	return !slices.ContainsFunc(Faults, func(f Fault) bool { return f.Kind == kind && !f.hasTwoWorkers })
}

// whyOnlyWaited returns a reason if the rival request of p has waited inside the held server throughout the run h,
// without a query, and no second instance can take it.
func (p Planned) whyOnlyWaited(h history.History) string {
	_, hold, exists := h.Release()
	if !exists || !p.sendsRequest {
		return ""
	}
	if p.rivalry.allowsSecond || p.rivalry.isUnseen { // the request may have got further
		return ""
	}
	meanwhile := hold.Meanwhile()
	if !meanwhile.Where((*history.Operation).IsInput).Any(hold.IsOpen) || meanwhile.Any((*history.Operation).UsesServer) {
		return ""
	}
	return "the other request waits inside the only instance"
}

// secondWorkerRun is what the second worker of a fault has done in its run.
type secondWorkerRun struct {
	// held is how long the first worker was held.
	held time.Duration
	// exits and earlyWork have its exits and its other operations until the hold has ended. work also has the later ones.
	exits, earlyWork, work history.History
	hasConnected           bool
}

// secondWorkerIn returns what the second worker has done in h, or false if h has no complete hold.
func (p Planned) secondWorkerIn(h history.History) (secondWorkerRun, bool) {
	begin := slices.IndexFunc(h.Steps, func(s history.Step) bool { return s.Kind == "breakpoint" })
	if begin < 0 {
		return secondWorkerRun{}, false
	}
	later := h.Steps[begin+1:]
	end := slices.IndexFunc(later, func(s history.Step) bool { return s.Kind == "release" || s.Kind == "continue" })
	if end < 0 {
		return secondWorkerRun{}, false
	}
	release := later[end]
	names := p.earlyRivals
	if len(names) == 0 {
		names = []string{p.workload.unusedName(p.Origin)}
	}
	own := h.Where(func(op *history.Operation) bool { return slices.Contains(names, op.Worker) })
	work := own.Where(func(op *history.Operation) bool { return op.Kind != history.Exit })
	isEarlyExit := func(op *history.Operation) bool { return op.Kind == history.Exit && op.Reply.Sequence <= release.After }
	return secondWorkerRun{
		held:      release.Time - h.Steps[begin].Time,
		exits:     own.Where(isEarlyExit),
		earlyWork: work.Where(func(op *history.Operation) bool { return op.Request.Sequence <= release.After }),
		work:      work,
		hasConnected: slices.ContainsFunc(h.Workers, func(w history.Worker) bool {
			return slices.Contains(names, w.Worker) && w.HasConnected
		}),
	}, true
}

// whyNoSecondWorker returns Review.Missed and Review.Impossible for a fault whose rival is a worker. Both are empty if the
// rival has had its turn.
func (p Planned) whyNoSecondWorker(h history.History) (missed, impossible string) {
	if !p.hasTwoWorkers || p.rivalry.isUnseen {
		return "", ""
	}
	second, wasHeld := p.secondWorkerIn(h)
	if !wasHeld {
		return "", ""
	}
	if len(second.earlyWork.Operations) > 0 {
		if p.hasStoppedAtLocalLock(h, second) {
			return fmt.Sprintf("the second worker ended (%s), although no store had refused it", second.exits.Operations[0].Verb), ""
		}
		return "", ""
	}
	if len(second.exits.Operations) > 0 {
		return fmt.Sprintf("the second worker ended (%s) without using a store", second.exits.Operations[0].Verb), ""
	}
	if p.rivalry.ownsPartition && second.hasConnected { // joining a group is no event
		return "", "the second consumer has connected, but the broker gave it no message during the hold"
	}
	if p.rivalry.isServer {
		return "", "the second server got no request, and used no store"
	}
	// If it starts during the hold, then its start is what the fault tests, and its later work shows that it has started.
	if len(p.earlyRivals) == 0 && len(second.work.Operations) > 0 {
		return "", ""
	}
	return "the second worker used no store in " + yaml.DurationText(second.held.Round(time.Second)), ""
}

// hasStoppedAtLocalLock reports whether the second worker has crashed although its stores have answered as they answered the
// first. It has then most likely met a lock file or a busy port, which it would not meet on another machine. Crashes that also
// occur in the baseline are ignored: no such lock has caused them.
func (p Planned) hasStoppedAtLocalLock(h history.History, second secondWorkerRun) bool {
	isNewCrash := func(exit *history.Operation) bool {
		crash := crashOf(h, exit)
		return crash != "" && !slices.Contains(p.rivalry.crashes, crash)
	}
	return second.exits.Any(isNewCrash) && second.earlyWork.OnlyRepeats(h.Of(p.WorkerID))
}

// whyUnreachable returns Review.Unreachable.
func (p Planned) whyUnreachable(h history.History) string {
	isHeld := slices.ContainsFunc(h.Steps, func(s history.Step) bool { return s.Kind == "breakpoint" })
	if p.FaultID == "webhooks-after-commit" && !isHeld && p.isLastAttempt() {
		return "while the webhooks are delayed, no request makes that write"
	}
	endsAtStart := len(h.Steps) > 0 && h.Steps[len(h.Steps)-1].Kind == "start"
	if !p.Params.SecondServes || isHeld || !endsAtStart {
		return ""
	}
	second := h.Where(func(op *history.Operation) bool { return op.Worker == p.workload.unusedName(p.Worker) })
	hasCrashed := second.Any(func(op *history.Operation) bool { return op.Kind == history.Exit && !op.IsKill() })
	if hasCrashed || !second.Any(func(op *history.Operation) bool { return op.Kind == history.Query }) {
		return ""
	}
	return "the second instance uses a store, and does not get ready beside the first one"
}
