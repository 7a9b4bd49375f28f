package plan

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file finds the injection points of a searching scenario. Unlike `try`, a search has no run without the job, and
// needs none: everything that the programs do is a point, apart from idle polls.

// The further reasons why an operation gets no fault in a search.
const (
	precedesFault      = "it precedes a fault that a step places"
	isOfStartUp        = "a server gets only a crash after each write until it is ready for the first time"
	onlySubmits        = "it only submits a job: to test its command too, give the job `works: true`"
	isNearHorizon      = "it comes in the second half of the horizon, which leaves little time to recover"
	isLateWebhook      = "it is not duplicated or delayed, as it comes long after the last step: add an `advance` step"
	isWebhookInAdvance = "it is not delayed, as it comes during a long `advance` step: split that step after it"
	blocksOtherSide    = "it gets no race, as SQLite lets nobody read during a commit: use journal_mode = WAL"
)

// searchFacts is what a search knows about its fault-free run.
type searchFacts struct {
	*Workload
	history history.History
	// hidden has the IDs of the operations whose request a breakpoint can't tell from that of an earlier, empty query.
	hidden map[int]bool
}

// NewSearch returns the plan for a workload, given the history of its run without a fault.
func NewSearch(w *Workload, baseline history.History) *Plan {
	baseline = baseline.WithKnownReads()
	system := w.scenario.System
	var e oracle.CalibrationData
	e.Baseline = baseline
	e.Restart = baseline.Where(func(op *history.Operation) bool { return op.Reply.Idle })
	for _, name := range system.CallNames() {
		if call, _ := system.Call(name); call.Does == scenario.DoesCharge || call.Does == scenario.DoesAuthorize {
			e.Known.Charging = append(e.Known.Charging, name)
		}
	}
	pl := &Plan{
		Job: w.job(), Loaded: func() *scenario.System { return system }, Calibration: e,
		search:  &searchFacts{Workload: w, history: baseline, hidden: map[int]bool{}},
		reasons: map[int]string{}, commits: sync.OnceValue(baseline.Commits),
		model: sync.OnceValue(func() *oracle.Model { return oracle.Learn(e) }),
	}
	pl.findSearchPoints()
	pl.applicable = sync.OnceValue(pl.placeSearchFaults)
	return pl
}

// stepOf returns the index of the workload's step during which an event comes. It is len(f.steps) for an event after
// the last step.
func (f *searchFacts) stepOf(sequence int) int {
	begun := slices.IndexFunc(f.history.Steps, func(s history.Step) bool { return s.After >= sequence })
	if begun < 0 {
		begun = len(f.history.Steps)
	}
	return min(max(begun-1, 0), len(f.steps))
}

// beginOf returns the sequence number from which op is part of the workload. A consumer's request may wait long before
// its message exists.
func beginOf(op *history.Operation) int {
	if op.Replied() && (op.Blocking || op.Handling == history.Receives) {
		return op.Reply.Sequence
	}
	return op.Request.Sequence
}

// windowAt returns the steps around the one at index between which no hours are skipped.
func (f *searchFacts) windowAt(index int) window {
	w := window{f.begins, len(f.steps)}
	for i, each := range f.steps {
		switch {
		case !skipsHours(each):
		case i <= index:
			w.from = max(w.from, i)
		default:
			w.to = min(w.to, i)
		}
	}
	return w
}

// findSearchPoints sets pl.Requests, pl.Points and pl.reads.
func (pl *Plan) findSearchPoints() {
	baseline := pl.Baseline()
	pl.Requests = pl.searchedRequests()
	var all []Point
	var shapes []string
	calls := callShapes{}
	for _, each := range pl.withoutLongLoops(pl.searchedOperations()) {
		p, shape := pl.pointAt(baseline, each.Operation), each.Shape
		if p.Kind != history.Query {
			shape = calls.shapeOf(p)
		}
		if pl.search.isStartingUp(p.Operation) {
			if p.PointKind != AtWrite {
				pl.reasons[p.ID] = isOfStartUp
				continue
			}
			p.PointKind, p.Routine = atStartUp, true
		}
		all, shapes = append(all, p), append(shapes, shape+pl.loopOf(p.Operation))
	}
	reads := baseline.Where(func(op *history.Operation) bool { return isStoreRead(op) && !op.Reply.Idle }).Operations
	relate(all, reads, pl.Requests, Deliveries(baseline))
	for _, r := range pl.Requests {
		r.repeatable = r.changes
	}
	for i := range all {
		all[i].params.lockLasts = pl.lockLastsAt(all[i], all[:i])
	}
	for _, p := range pl.choose(all, shapes) {
		pl.addressAfterEmptyQueries(&p)
		if p.PointKind == atStoreRead {
			pl.reads = append(pl.reads, p)
		} else {
			pl.Points = append(pl.Points, p)
		}
	}
}

func isStoreRead(op *history.Operation) bool {
	return op.Kind == history.Query && op.Replied() && (op.Access == history.Reads || op.Access == history.Locks)
}

// searchedRequests returns the requests of `send` steps and of clients, without their retries and duplicates.
func (pl *Plan) searchedRequests() (requests []*JobRequest) {
	for _, attempts := range pl.Baseline().ClientRequests(func(history.WorkerID) bool { return true }) {
		if op := attempts[0]; op.Sending > 0 && op.Sent != nil && op.Replied() {
			requests = addRequest(requests, op, pl.Baseline())
		}
	}
	return requests
}

// searchedOperations returns the writes, calls and reads that get faults, apart from the limits for loops.
func (pl *Plan) searchedOperations() (all []Change) {
	baseline, f := pl.Baseline(), pl.search
	all = slices.DeleteFunc(ChangesOf(baseline, Heartbeats{}), func(c Change) bool { return c.Kind != history.Query })
	idle := map[string]int{}
	for _, op := range pl.Calibration.Restart.Operations {
		idle[op.Shape()]++
	}
	for _, op := range baseline.Operations {
		isOfService := op.Webhook != nil || op.Call != nil && (op.Call.ByService || op.Call.ByBuyer)
		isOfProgram := op.Sending == 0 && !isOfService
		isCall := (op.Kind == history.ServiceCall || op.IsRouted()) && len(op.Names) > 0 && isOfProgram
		isRead := (isStoreRead(op) || op.Reply.EmptyWrite) && pl.mayFail(op)
		isPoll := op.Reply.Idle && idle[op.Shape()] > 1 && !pl.isInHandler(op)
		if isCall || isRead && !isPoll {
			all = append(all, Change{op, op.Shape()})
		}
	}
	slices.SortStableFunc(all, func(a, b Change) int {
		return max(a.Request.Sequence, a.Reply.Sequence) - max(b.Request.Sequence, b.Reply.Sequence)
	})
	lastSearched := f.history.Steps[len(f.steps)].Time + f.scenario.HorizonOf()/2
	isSearched := map[string]bool{}
	return slices.DeleteFunc(all, func(c Change) bool {
		switch {
		case !slices.ContainsFunc(pl.Job.Workers, func(w *step.Start) bool { return NameOf(w) == c.Worker }):
		case pl.isOfClientJob(c.Worker):
			pl.reasons[c.ID] = onlySubmits
		case f.stepOf(beginOf(c.Operation)) < f.begins:
			if f.steps[f.begins-1].Kind != history.MarkStep { // the user knows what `since` leaves out
				pl.reasons[c.ID] = precedesFault
			}
		case c.Request.Time > lastSearched && isSearched[c.Shape]:
			pl.reasons[c.ID] = isInLoop
		case c.Request.Time > lastSearched:
			pl.reasons[c.ID] = isNearHorizon
		case c.BypassesBreakpoints():
			pl.reasons[c.ID] = isUnseen
		default:
			isSearched[c.Shape] = true
			return false
		}
		return true
	})
}

// isOfClientJob reports whether a worker runs the command of a job that only submits work. After a crash, running that
// command again would submit a second job.
func (pl *Plan) isOfClientJob(worker string) bool {
	for _, each := range pl.Loaded().Jobs.Entries {
		runsIt := func(w *step.Start) bool {
			return NameOf(w) == worker && w.Program.Value == scenario.ProgramOfJob(each.Name)
		}
		if !each.Value.Works && slices.ContainsFunc(pl.Job.Workers, runsIt) {
			return true
		}
	}
	return false
}

// isInHandler reports whether op's worker is handling a client's request.
func (pl *Plan) isInHandler(op *history.Operation) bool {
	_, inRequest := CauseOf(op, pl.Requests)
	return inRequest
}

// loopOf distinguishes operations of one shape that are no loop, because the scenario has a step for each: two `send`
// steps to one route, or two runs of a command.
func (pl *Plan) loopOf(op *history.Operation) string {
	f := pl.search
	at := f.stepOf(beginOf(op))
	if at < len(f.steps) {
		run, isRun := f.steps[at].Action.(*step.Run)
		if isRun && slices.Contains(run.As.Or(run.Program).Values(), op.Worker) || pl.isInHandler(op) {
			return fmt.Sprint(" in step ", at)
		}
	}
	return ""
}

// withoutLongLoops drops the operations in the middle of a loop, which Plan.choose would drop later. A day of timer
// work can have too many to look at each.
func (pl *Plan) withoutLongLoops(all []Change) []Change {
	total, seen := map[string]int{}, map[string]int{}
	loopOf := func(c Change) string { return fmt.Sprintln(c.Worker, c.To, c.Shape, pl.loopOf(c.Operation)) }
	for _, each := range all {
		total[loopOf(each)]++
	}
	return slices.DeleteFunc(all, func(c Change) bool {
		loop := loopOf(c)
		seen[loop]++
		if seen[loop] <= maxCallsInLoop || seen[loop] >= total[loop]-1 {
			return false
		}
		pl.reasons[c.ID] = isInLoop
		return true
	})
}

// isStartingUp reports whether op is a query of a server that is not ready yet, before any step has given it work.
func (f *searchFacts) isStartingUp(op *history.Operation) bool {
	at := f.stepOf(beginOf(op))
	if at == len(f.steps) || op.Kind != history.Query {
		return false
	}
	start, isStart := f.steps[at].Action.(*step.Start)
	if !isStart || start.Early || !slices.Contains(start.As.Or(start.Program).Values(), op.Worker) {
		return false
	}
	program, _ := yaml.Get(f.scenario.System.Programs, start.Program.Value)
	isInput := func(each scenario.Step) bool { return slices.Contains(inputSteps, each.Kind) }
	return program.Ready != nil && !slices.ContainsFunc(f.steps[:at], isInput)
}

// place sets the position of p's fault among the workload's steps: right after the step that it interrupts.
func (f *searchFacts) place(p *Point) {
	at := f.stepOf(beginOf(p.Operation))
	p.before, p.window = min(at+1, len(f.steps)), f.windowAt(at)
	if since := f.scenario.Faults.Since.Value; since != "" && p.isOperation() {
		f.countFrom(p, slices.IndexFunc(f.history.Steps, func(s history.Step) bool {
			return s.Kind == history.MarkStep && s.Text == since
		}))
		p.since = since
	}
}

// countFrom makes p's occurrence number count from the beginning of the step at index.
func (f *searchFacts) countFrom(p *Point, index int) {
	_, _, counted := eventOf(f.history, p.Operation, len(f.scenario.System.Stores()) > 1)
	earlier := slices.DeleteFunc(counted, func(op *history.Operation) bool {
		return !op.Replied() || op.Reply.Sequence > f.history.Steps[index].After
	})
	p.nth, p.uncounted = p.nth+p.uncounted-len(earlier), len(earlier)
}

// addressAfterEmptyQueries keeps a breakpoint at p's request from holding an earlier query instead. A query that finds
// nothing is not counted, so its request has the same number as the next one. If a step begins between the two, the
// breakpoint counts from there. Otherwise p is hidden.
func (pl *Plan) addressAfterEmptyQueries(p *Point) {
	f := pl.search
	var emptyIn []int // the indexes of their steps
	for _, op := range f.history.Of(p.WorkerID).Operations {
		hasSameEvent := op.Has(p.Event) || len(p.Names) == 0 && op.Command == p.Command
		switch {
		case op.ID >= p.ID || !hasSameEvent || op.Request.Idle || !op.Contains(p.unlikePolls):
		case op.Reply.Idle:
			emptyIn = append(emptyIn, f.stepOf(op.Request.Sequence))
		default:
			emptyIn = nil
		}
	}
	at := f.stepOf(p.Request.Sequence)
	f.hidden[p.ID] = slices.Contains(emptyIn, at)
	if len(emptyIn) > 0 && emptyIn[0] < at {
		p.markBefore, p.since = min(slices.Max(emptyIn)+1, at), counting
		f.countFrom(p, p.markBefore)
	}
}

// canHold reports whether a breakpoint can hold p at a phase.
func (f *searchFacts) canHold(p Point, phase history.Phase) bool {
	if phase == history.Request {
		isOfEarlierStep := f.stepOf(p.Request.Sequence) < f.begins
		return !f.hidden[p.ID] && !isOfEarlierStep
	}
	return p.Replied() && !p.Reply.Idle && !p.Reply.AwaitsSync
}

// placeSearchFaults combines each fault that the scenario selects with each point where it applies.
func (pl *Plan) placeSearchFaults() (all []Planned) {
	f := pl.search
	points := slices.Concat(pl.Points, pl.reads)
	slices.SortStableFunc(points, func(a, b Point) int { return a.ID - b.ID })
	points = slices.Concat(points, pl.searchedRequestPoints(), pl.searchedQueuePoints(), pl.searchedPaymentPoints())
	for row, fault := range Faults {
		isSelected := f.scenario.Faults.Selects(fault.Name) && fault.scope != onlyInTry
		if !isSelected || f.isReversed && fault.FaultID != sideDuringSideID {
			continue
		}
		seen := map[string]bool{}
		for _, p := range points {
			if !fault.appliesAt(pl, p) {
				continue
			}
			if fault.adjust != nil {
				p = fault.adjust(pl, p)
			}
			planned := Planned{Fault: fault, Point: p, of: pl, row: row, namesService: isAmbiguous(p, points)}
			if fault.RunKind == oracle.NextJob { // a search submits no second job
				planned.Description, _, _ = strings.Cut(fault.Description, ", then")
			}
			if key := fmt.Sprint(planned.Key(), p.Incarnation, p.Address); !seen[key] {
				all, seen[key] = append(all, planned), true
			}
		}
	}
	return all
}

// InOrder sorts the faults of a search, so that those which find most bugs come first.
func InOrder(all []Planned) []Planned { return slices.SortedStableFunc(slices.Values(all), byPosition) }

// appliesInSearch reports whether the further conditions of a search hold for a fault at p.
func (f Fault) appliesInSearch(pl *Plan, p Point) bool {
	daemons, _ := supervised(pl.Job.steps[:p.before])
	if f.hasTwoWorkers && !slices.Contains(daemons.Values(), p.Origin) {
		return false // a second run of a command is another job: `concurrently` races those
	}
	if f.FaultID == sideDuringSideID && pl.search.hidden[p.ID] {
		return true // holding the empty query before it lets the other side run just as well
	}
	isLaterRequest := func(r *JobRequest) bool {
		return p.InRequest && r.WorkerID == p.JobRequest.WorkerID && p.JobRequest.ID < r.ID && r.ID < p.ID
	}
	if f.actsOnRequest && slices.ContainsFunc(pl.Requests, isLaterRequest) {
		return false
	}
	isHeld := f.holdsPoint() && p.WorkerID != history.TestClient && p.PointKind != atBuyer
	return !isHeld || pl.search.canHold(p, f.Phase)
}

// searchedRequestPoints returns a point for each `send` step, and for the first requests of a client to each route.
func (pl *Plan) searchedRequestPoints() (points []Point) {
	f, seen := pl.search, map[string]int{}
	for _, r := range pl.Requests {
		p := Point{
			Operation:  r.Operation,
			PointKind:  atRequest,
			Provenance: Provenance{Origin: r.Worker, JobRequest: r},
		}
		if r.WorkerID != history.TestClient {
			p = pl.RequestPoint(r)
		}
		f.place(&p)
		at := f.stepOf(r.Request.Sequence)
		loop := fmt.Sprintln(at, LabelOf(r.Operation), r.Sent.Document)
		seen[loop]++
		if at >= f.begins && (seen[loop] == 1 || r.WorkerID != history.TestClient && seen[loop] <= maxPointsPerShape) {
			points = append(points, p)
		}
	}
	return points
}

// searchedQueuePoints returns a point for each broker in which several messages wait when their consumer starts.
func (pl *Plan) searchedQueuePoints() (points []Point) {
	f, seen := pl.search, map[string]bool{}
	for _, op := range f.history.Operations {
		if op.Handling != history.Receives || op.Reply.Idle || seen[op.To] {
			continue
		}
		seen[op.To] = true
		at := slices.IndexFunc(f.steps, func(each scenario.Step) bool {
			start := step.StartOf(each.Action)
			return start != nil && slices.Contains(start.As.Or(start.Program).Values(), op.Worker)
		})
		isWaiting := func(other *history.Operation) bool {
			return other.To == op.To && other.Handling == history.Publishes && f.stepOf(other.Request.Sequence) < at
		}
		if at >= f.begins && f.history.Any(isWaiting) {
			points = append(points, Point{Operation: op, PointKind: atQueue, Address: Address{before: at}})
		}
	}
	return points
}

// briefSettling is less than the time that `settle: {briefly: true}` lets pass.
const briefSettling = 6 * time.Minute

// searchedPaymentPoints returns the points of the buyer and of a subscription, and one for the webhooks of each window.
func (pl *Plan) searchedPaymentPoints() (points []Point) {
	f := pl.search
	for _, p := range pl.paymentPoints() {
		p.window = window{f.begins, len(f.steps)}
		if p.PointKind == atSubscription || p.PointKind == atBuyer && f.stepOf(p.Request.Sequence) >= f.begins {
			points = append(points, p)
		}
	}
	for _, op := range Deliveries(f.history) {
		at := f.stepOf(op.Request.Sequence)
		p := Point{Operation: op, PointKind: atWebhooks, Address: Address{window: f.windowAt(at)}}
		early := f.history.Steps[p.window.to].Time - op.Request.Time // before the fault would end
		switch {
		case at < f.begins:
			continue
		case early < -briefSettling:
			pl.reasons[op.ID] = isLateWebhook
			continue
		case early > time.Hour:
			pl.reasons[op.ID] = isWebhookInAdvance
		}
		if last := len(
			points,
		) - 1; last < 0 || points[last].PointKind != atWebhooks ||
			points[last].window != p.window {
			points = append(points, p)
		}
		params := &points[len(points)-1].params
		params.webhooks++
		params.comesEarly, params.comesLate = params.comesEarly || early > time.Hour, early < -step.FirstQuiet/2
	}
	return points
}

// Omitted lists the writes, calls and reads that get no fault in a search, or not all. It returns one line per reason,
// in the form "reason: operation, operation".
func (pl *Plan) Omitted() (lines []string) {
	const shown = 5
	labels := map[string]map[string]bool{}
	pl.applicable() // notes further reasons
	for _, op := range pl.Baseline().Operations {
		why := pl.reasons[op.ID]
		if pl.search.hidden[op.ID] {
			why = "only its reply gets faults, as a breakpoint can't tell its request from an empty query before it"
		}
		if why == "" {
			continue
		}
		if labels[why] == nil {
			labels[why] = map[string]bool{}
		}
		labels[why][history.WithoutIDs(op.Label())] = true
	}
	for _, why := range sortedKeys(labels) {
		names := slices.Sorted(maps.Keys(labels[why]))
		if len(names) > shown+1 {
			names = append(names[:shown], fmt.Sprintf("and %d more", len(names)-shown))
		}
		lines = append(lines, strings.Join(names, ", ")+": "+why)
	}
	return lines
}

// WithExactTimers returns the fault that confirms a failure of p in the run h, or false if p needs none. While a reply
// is held, the clock jumps until another worker takes over, which keeps the held worker from renewing its lease. In the
// confirmation, the same time passes with all timers firing.
func (p Planned) WithExactTimers(h history.History) (Planned, bool) {
	if !p.OutlivesLease || p.slowFor > 0 {
		return p, false
	}
	at := slices.IndexFunc(h.Steps, func(s history.Step) bool { return s.Kind == "takeover" })
	if at < 0 {
		return p, false
	}
	begin, end := h.Steps[at], h.Steps[at+1]
	p.slowFor = (end.Time - begin.Time).Truncate(time.Second)
	return p, p.slowFor > 0 && h.Any(func(op *history.Operation) bool {
		isMeanwhile := op.Reply.Sequence > begin.After && op.Reply.Sequence <= end.After
		return isMeanwhile && op.WorkerID != p.WorkerID && !op.Reply.Idle && op.MayChange()
	})
}
