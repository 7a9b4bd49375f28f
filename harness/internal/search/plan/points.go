// Package plan turns a searching scenario into ordinary ones: a run without a fault, and then one for each row of the
// fault table at each injection point of that run. It runs nothing, and judges nothing.
//
//   - workload.go makes the scenario's steps repeatable, and points.go finds the injection points in their history.
//     point.go defines a point, relations.go says what its worker does before and after it, and periodic.go
//     whether it is housekeeping.
//   - address.go says where a breakpoint finds a point again, and place.go and spelling.go what users call it.
//   - cells.go has the axes of the fault table, and faults.go its rows. fault.go defines a row,
//     actions.go its steps, and predicates.go its conditions.
//     requests.go, payments.go, subscriptions.go, keys.go, streams.go and incidents.go have those of their subjects.
//     sides.go, timers.go and late_commit.go have the faults that rearrange the steps.
//   - planned.go combines rows and points, script.go writes the steps of a run, and order.go decides which come first.
//   - recovery.go plans the second faults, in the work that only a first one causes.
//   - rivals.go and takeover.go decide how long an operation is held, and holds.go whether that has had its effect.
package plan

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file finds the injection points of a searching scenario. Everything that the programs do is a point, apart from
// idle polls.

// The further reasons why an operation gets no fault in a search.
const (
	precedesFault       = "it precedes a fault that a step places"
	onlySubmits         = "it only submits a job: to test its command too, give the job `works: true`"
	onlyPolls           = "it only polls, and also does so when there is no work"
	isPlainRead         = "it reads no table or key, blocks until there is work, or fails by itself"
	isLateWebhook       = "it is not duplicated or delayed, as it comes long after the last step: add an `advance` step"
	isWebhookInAdvance  = "it is not delayed, as it comes during a long `advance` step: split that step after it"
	followsEmptyQuery   = "it gets faults only after it has run, as the same statement has found nothing earlier in that step"
	blocksSQL           = "it gets no race, as SQLite lets nobody write during a commit"
	otherSideTakesHours = "it is not held during the other side, which takes hours"
	leaseEndsRace       = "in a race, it is not held until the other side's job is done, as its lease would expire"
	blocksOtherSide     = "it gets no race, as SQLite lets nobody read during a commit: use journal_mode = WAL"
)

// Plan has the injection points of a workload. Create one with [New].
type Plan struct {
	*Workload
	History  history.History // of the run without a fault
	Requests []*ClientRequest
	points   []Point
	// Changes has the points at operations, except the reads of stores.
	Changes []Point
	// polls has the operations of the baseline that found nothing.
	polls  history.History
	book   *addressBook
	tables history.TableNames
	// commits has the transaction of each write, by the operation's ID.
	commits map[int]*commitOf
	// reasons says why an operation gets no fault, by its ID.
	reasons map[int]string
	// keyPatterns has the patterns that keyOf has seen, by the shape of their command.
	keyPatterns map[string][]string
	// keep selects the points that get faults. Nil selects all.
	keep predicate
}

// New returns the plan for a workload, given the history of its run without a fault.
func New(w *Workload, baseline history.History) *Plan {
	book := newAddressBook(baseline)
	baseline = baseline.WithKnownReads()
	pl := &Plan{
		History:  baseline,
		Workload: w,
		polls:    baseline.Where(func(op *history.Operation) bool { return op.Reply.Idle }),
		book:     book,
		tables:   history.TableNamesIn(baseline),
		commits:  commitsByOperation(baseline),
		reasons:  map[int]string{},

		keyPatterns: map[string][]string{},
	}
	pl.Requests = pl.searchedRequests()
	pl.points = slices.Concat(
		pl.operationPoints(), pl.requestPoints(), pl.queuePoints(), pl.inputPoints(), pl.paymentPoints(), pl.insertPoints(),
	)
	for i, p := range pl.points {
		isAmbiguous := func(other Point) bool { return p.isAmbiguousWith(other) }
		pl.points[i].NamesService = slices.ContainsFunc(pl.points, isAmbiguous)
	}
	pl.namePoints()
	pl.markHousekeeping(pl.points)
	pl.points = pl.withoutIdleRepeats(pl.points)
	return pl
}

// stepOf returns the index of the workload's step during which an event comes. It is len(pl.steps) for an event after
// the last step.
func (pl *Plan) stepOf(sequence int) int {
	begun := slices.IndexFunc(pl.History.Steps, func(s history.Step) bool { return s.After >= sequence })
	if begun < 0 {
		begun = len(pl.History.Steps)
	}
	return min(max(begun-1, 0), len(pl.steps))
}

// beginOf returns the sequence number from which op is part of the workload. A consumer's request may wait long before
// its message exists.
func beginOf(op *history.Operation) int {
	waitsForWork := op.Blocking || op.Handling == history.Receives
	if op.Replied() && waitsForWork {
		return op.Reply.Sequence
	}
	return op.Request.Sequence
}

// windowAt returns the steps around the one at index between which no hours are skipped.
func (pl *Plan) windowAt(index int) window {
	w := window{pl.begins, len(pl.steps)}
	for i, each := range pl.steps {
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

// operationPoints returns the points at writes, calls and reads, and sets pl.Changes.
func (pl *Plan) operationPoints() (points []Point) {
	var all []*Point
	var loops []string
	calls := callShapes{}
	total := map[string]int{}
	isSearched := map[string]bool{} // by loop and updated rows
	operations, iterations := pl.withoutLongLoops(pl.searchedOperations())
	isSchemaChange := schemaChangesOf(pl.History)
	for _, each := range operations {
		p := pl.pointAt(each.Operation)
		shape := each.Shape
		if p.Kind != history.Query {
			shape = calls.shapeOf(p)
		}
		p.isStartUp = pl.isStartingUp(p.Operation)
		p.changesSchema = isSchemaChange[p.ID]
		loop := pl.instancesOf(p)[0] + shape + pl.loopOf(p.Operation)
		if commit := pl.commits[p.ID]; commit != nil && commit.updated != "" {
			if isSearched[loop+commit.updated] { // the stages of one row are no loop, even if they are numbers
				loop += fmt.Sprint(" stage ", p.ID)
			} else if total[loop] < maxPointsPerShape {
				isSearched[loop+commit.updated] = true
			}
		}
		all = append(all, &p)
		loops = append(loops, loop)
		total[loop]++
	}
	findsData := func(op *history.Operation) bool { return isStoreRead(op) && !op.Reply.Idle }
	pl.relate(all, pl.History.Where(findsData).Operations)
	seen := map[string]int{}
	for i, each := range all {
		p := *each
		if seen[loops[i]]++; !pl.wantsEvery(p.Operation) && !p.keepInLoop(seen[loops[i]], total[loops[i]]) {
			pl.reasons[p.ID] = isInLoop
			if !pl.isLastRead(p, all[i+1:]) {
				continue
			}
			p.PointKind = atLastRead
		}
		pl.place(&p)
		p.iteration = iterations[p.ID]
		points = append(points, p)
		if p.PointKind&(atStoreRead|atLastRead|atBegin) == 0 {
			pl.Changes = append(pl.Changes, p)
		}
	}
	slices.SortStableFunc(points, func(a, b Point) int { return a.ID - b.ID })
	return points
}

// isSimulated reports whether op is an action of a fake or of the simulated buyer, and not a call of the user's programs.
func isSimulated(op *history.Operation) bool {
	if op.Call == nil {
		return false
	}
	return op.Call.ByService || op.Call.ByBuyer
}

func isCallOfProgram(op *history.Operation) bool {
	isOfProgram := op.Sending == 0 && op.Webhook == nil && !isSimulated(op)
	isCall := op.Kind == history.ServiceCall || op.IsRouted()
	return isOfProgram && isCall && len(op.Names) > 0
}

func (w *Workload) isInRecovery(op *history.Operation) bool {
	return w.isRecovery != nil && w.isRecovery(op)
}

func isStoreRead(op *history.Operation) bool {
	changesNothing := op.Access == history.Reads || op.Access == history.Locks
	return op.Kind == history.Query && op.Replied() && changesNothing
}

// searchedRequests returns the requests of `send` steps and of clients, without their retries and duplicates.
func (pl *Plan) searchedRequests() (requests []*ClientRequest) {
	for _, attempts := range pl.History.ClientRequests(func(history.WorkerID) bool { return true }) {
		if op := attempts[0]; op.Sending > 0 && op.Sent != nil && op.Replied() {
			requests = addRequest(requests, op, pl.History)
		}
	}
	return requests
}

// searchedOperations returns the writes, calls and reads that get faults, apart from the limits for loops.
func (pl *Plan) searchedOperations() (all []Change) {
	baseline := pl.History
	all = slices.DeleteFunc(ChangesOf(baseline), func(c Change) bool {
		return c.Kind != history.Query
	})
	lastSearched := pl.halfOfHorizon()
	recursWithoutWork := map[string]bool{}
	for _, op := range pl.polls.Operations {
		if op.Request.Time > lastSearched {
			recursWithoutWork[op.ShapeWithKey()] = true
		}
	}
	for _, op := range baseline.Operations {
		isPoll := op.Reply.Idle && recursWithoutWork[op.ShapeWithKey()]
		isRead := isStoreRead(op) || op.Reply.EmptyWrite
		switch {
		case isRead && !pl.mayFail(op):
			if op.Verb != history.CommitName && pl.stepOf(beginOf(op)) >= pl.begins { // such a COMMIT has nothing to save
				pl.reasons[op.ID] = isPlainRead
			}
		case isRead && isPoll && !pl.isInHandler(op):
			pl.reasons[op.ID] = onlyPolls
		case isRead, isCallOfProgram(op):
			all = append(all, Change{Operation: op, Shape: op.Shape()})
		}
	}
	all = append(all, pl.beginsInRaces(all)...)
	slices.SortStableFunc(all, func(a, b Change) int {
		return max(a.Request.Sequence, a.Reply.Sequence) - max(b.Request.Sequence, b.Reply.Sequence)
	})
	isSearched := map[string]bool{}
	return slices.DeleteFunc(all, func(c Change) bool {
		switch {
		case !pl.starts(c.Worker):
		case pl.followsHorizon(c.Operation):
		case pl.isOfClientJob(c.Worker):
			pl.reasons[c.ID] = onlySubmits
		case pl.stepOf(beginOf(c.Operation)) < pl.begins:
			if pl.steps[pl.begins-1].Kind != history.MarkStep { // the user knows what `since` leaves out
				pl.reasons[c.ID] = precedesFault
			}
		case c.Request.Time > lastSearched && isSearched[c.Shape] && !pl.isInRecovery(c.Operation):
			pl.reasons[c.ID] = isInLoop
		case c.BypassesBreakpoints():
			pl.reasons[c.ID] = isUnseen
		default:
			isSearched[c.Shape] = true
			return false
		}
		return true
	})
}

// followsHorizon reports whether op comes during the steps under `expect`, as for a request of a program that is a check.
func (pl *Plan) followsHorizon(op *history.Operation) bool {
	firstExpected := len(pl.steps) + 1
	return firstExpected < len(pl.History.Steps) && op.Request.Sequence > pl.History.Steps[firstExpected].After
}

// isOfClientJob reports whether a worker runs the command of a job that only submits work. After a crash, running that
// command again would submit a second job.
func (pl *Plan) isOfClientJob(worker string) bool {
	for _, each := range pl.scenario.System.Jobs.Entries {
		runsIt := func(w *step.Start) bool {
			return nameOf(w) == worker && w.Program.Value == scenario.ProgramOfJob(each.Name)
		}
		if !each.Value.Works && slices.ContainsFunc(workersOf(pl.steps), runsIt) {
			return true
		}
	}
	return false
}

// isInHandler reports whether op's worker is handling a client's request.
func (pl *Plan) isInHandler(op *history.Operation) bool {
	_, inRequest := causeOf(op, pl.Requests)
	return inRequest
}

// loopOf distinguishes operations of one shape that are no loop, because the scenario has a step for each: two `send`
// steps to one route, or two runs of a command. A call before any input does not stand in for those of the work, nor does
// a command on one key for the same command on another.
func (pl *Plan) loopOf(op *history.Operation) string {
	at := pl.stepOf(beginOf(op))
	key := pl.keyOf(op)
	if pl.isInRecovery(op) {
		return key + " in recovery"
	}
	if isStoreRead(op) && pl.isStartingUp(op) {
		return key + " at start-up"
	}
	if op.Kind == history.ServiceCall && at < pl.firstInput() {
		return " before any input"
	}
	if at < len(pl.steps) {
		run, isRun := pl.steps[at].Action.(*step.Run)
		isOfCommand := isRun && slices.Contains(run.As.Or(run.Program).Values(), op.Worker)
		if isOfCommand || pl.isInHandler(op) {
			return fmt.Sprint(key, " in step ", at)
		}
	}
	return key
}

// keyOf returns the pattern of op's key. Commands of one shape have at most maxCallsInLoop patterns, and the others get "":
// they are a loop over names, such as those of users.
func (pl *Plan) keyOf(op *history.Operation) string {
	if op.Item == "" {
		return ""
	}
	shape := op.Shape()
	pattern := history.KeyPattern(op.Item)
	if slices.Contains(pl.keyPatterns[shape], pattern) {
		return pattern
	}
	if len(pl.keyPatterns[shape]) == maxCallsInLoop {
		return ""
	}
	pl.keyPatterns[shape] = append(pl.keyPatterns[shape], pattern)
	return pattern
}

// withoutLongLoops drops the operations in the middle of a loop, which keepInLoop would drop later. A day of timer
// work can have too many to look at each. It also returns the iteration of each operation, by its ID.
func (pl *Plan) withoutLongLoops(all []Change) (_ []Change, iterations map[int]int) {
	total := map[string]int{}
	iterations = map[int]int{}
	loopOf := func(c Change) string {
		worker := append(pl.rivalsOf(c.Worker), c.Worker)[0]
		return fmt.Sprintln(worker, c.To, c.Shape, pl.loopOf(c.Operation))
	}
	for _, each := range all {
		loop := loopOf(each)
		total[loop]++
		iterations[each.ID] = total[loop]
	}
	return slices.DeleteFunc(all, func(c Change) bool {
		if nth := iterations[c.ID]; nth <= maxCallsInLoop || nth >= total[loopOf(c)]-1 || pl.wantsEvery(c.Operation) {
			return false
		}
		pl.reasons[c.ID] = isInLoop
		return true
	}), iterations
}

// wantsEvery reports whether the scenario asks for faults in every iteration of op's loop.
func (pl *Plan) wantsEvery(op *history.Operation) bool {
	wanted := pl.scenario.Faults.Every.Values()
	return len(wanted) > 0 && slices.ContainsFunc(pl.dataOf(op), func(name string) bool { return slices.Contains(wanted, name) })
}

// dataOf returns the names by which the key `every` can refer to op.
func (pl *Plan) dataOf(op *history.Operation) []string {
	if op.Kind != history.Query {
		return append([]string{op.To, labelOf(op)}, op.Names...)
	}
	names := []string{op.LabelWithoutIDs(), mainCommandOf(op).Object, history.KeyPattern(op.Item)}
	names = append(names, op.Writes...)
	if commit := pl.commits[op.ID]; commit != nil {
		names = append(names, commit.tables...)
	}
	for _, spell := range []func(store, object string) string{pl.tables.Name, pl.tables.Qualified} {
		for _, name := range names {
			names = append(names, spell(op.To, name))
		}
		if pl.tables.Has(op.To, op.Object) {
			names = append(names, history.Command{Verb: op.Verb, Object: spell(op.To, op.Object)}.Label())
		}
	}
	return names
}

// queryLabelOf is Operation.LabelWithoutIDs with the names of the tables.
func (pl *Plan) queryLabelOf(op history.Operation) string {
	pl.tables.Rename(&op)
	return op.LabelWithoutIDs()
}

// UnknownLoops returns the names under the scenario's key `every` that no operation has.
func (pl *Plan) UnknownLoops() []string {
	return items.Without(pl.scenario.Faults.Every.Values(), func(name string) bool {
		return pl.History.Any(func(op *history.Operation) bool { return slices.Contains(pl.dataOf(op), name) })
	})
}

// isStartingUp reports whether op is a query of a server that is not ready yet, before any step has given it work.
func (pl *Plan) isStartingUp(op *history.Operation) bool {
	at := pl.stepOf(beginOf(op))
	if at == len(pl.steps) || op.Kind != history.Query {
		return false
	}
	start, isStart := pl.steps[at].Action.(*step.Start)
	if !isStart || start.Early || !slices.Contains(start.As.Or(start.Program).Values(), op.Worker) {
		return false
	}
	program, _ := yaml.Get(pl.scenario.System.Programs, start.Program.Value)
	isInput := func(each scenario.Step) bool { return each.Has(scenario.GivesWork) }
	return program.Ready != nil && !slices.ContainsFunc(pl.steps[:at], isInput)
}

// place sets the position of p's fault among the workload's steps: right after the step that it interrupts.
func (pl *Plan) place(p *Point) {
	at := pl.stepOf(beginOf(p.Operation))
	p.before = min(at+1, len(pl.steps))
	p.window = pl.windowAt(at)
	p.step = pl.stepUpTo(at)
}

// requestPoints returns a point for each `send` step, and for the first requests of a client to each route.
func (pl *Plan) requestPoints() (points []Point) {
	seen := map[string]int{}
	for _, r := range pl.Requests {
		p := r.Point()
		pl.place(&p)
		at := pl.stepOf(r.Request.Sequence)
		loop := fmt.Sprintln(at, labelOf(r.Operation), r.Sent.Document)
		seen[loop]++
		limit := maxPointsPerShape
		if r.WorkerID == history.TestClient { // the copies that one `send` step makes are alike
			limit = 1
		}
		if at >= pl.begins && seen[loop] <= limit {
			points = append(points, p)
		}
	}
	return points
}

// queuePoints returns a point for each broker in which several messages wait when their consumer starts.
func (pl *Plan) queuePoints() (points []Point) {
	seen := map[string]bool{}
	for _, op := range pl.History.Operations {
		if op.Handling != history.Receives || op.Reply.Idle || seen[op.To] {
			continue
		}
		seen[op.To] = true
		at := slices.IndexFunc(pl.steps, func(each scenario.Step) bool {
			start := step.StartOf(each.Action)
			return start != nil && slices.Contains(start.As.Or(start.Program).Values(), op.Worker)
		})
		isWaiting := func(other *history.Operation) bool {
			return other.To == op.To && other.Handling == history.Publishes && pl.stepOf(other.Request.Sequence) < at
		}
		if at >= pl.begins && pl.History.Any(isWaiting) {
			points = append(points, Point{Operation: op, PointKind: atQueue, before: at})
		}
	}
	return points
}

// inputPoints returns a point before each step that gives the programs work, for each store that a daemon has used by
// then.
func (pl *Plan) inputPoints() (points []Point) {
	for at := pl.begins; at < len(pl.steps); at++ {
		if !pl.steps[at].Has(scenario.GivesWork) {
			continue
		}
		daemons, _ := supervised(pl.steps[:at])
		for _, store := range pl.scenario.System.Stores() {
			isUsed := pl.History.Any(func(op *history.Operation) bool {
				isEarlier := op.Request.Sequence <= pl.History.Steps[at].After
				isAtStore := op.To == store.Name && !op.Observed
				return isAtStore && isEarlier && slices.Contains(daemons.Values(), op.Worker)
			})
			// A pool may have opened a connection without a query.
			mayHavePool := len(daemons) > 0 && store.Kind.SQL && !store.Kind.Embedded
			if isUsed || mayHavePool {
				p := wholeJobPoint(atInput, "")
				p.To = store.Name
				p.before = at
				p.step = pl.stepAt(pl.steps[at].At)
				points = append(points, p)
			}
		}
	}
	return points
}

// briefSettling is less than the time that `settle: {briefly: true}` lets pass.
const briefSettling = 6 * time.Minute

// paymentPoints returns the points of the buyer and of a subscription, and one for the webhooks of each window.
func (pl *Plan) paymentPoints() (points []Point) {
	whole := window{pl.begins, len(pl.steps)}
	if p, ok := pl.purchasePoint(); ok && pl.stepOf(p.Request.Sequence) >= pl.begins {
		pl.place(&p)
		p.window = whole
		points = append(points, p)
	}
	if len(pl.History.Subscriptions()) > 0 {
		p := wholeJobPoint(atSubscription, nameOf(workersOf(pl.steps)[0]))
		p.window = whole
		points = append(points, p)
	}
	for _, op := range pl.History.Deliveries() {
		at := pl.stepOf(op.Request.Sequence)
		p := Point{Operation: op, PointKind: atWebhooks, window: pl.windowAt(at)}
		early := pl.History.Steps[p.window.to].Time - op.Request.Time // before the fault would end
		switch {
		case at < pl.begins:
			continue
		case early < -briefSettling:
			pl.reasons[op.ID] = isLateWebhook
			continue
		case early > time.Hour:
			pl.reasons[op.ID] = isWebhookInAdvance
		}
		last := len(points) - 1
		if last < 0 || points[last].PointKind != atWebhooks || points[last].window != p.window {
			points = append(points, p)
		}
		own := &points[len(points)-1]
		own.Params.Webhooks++
		own.Params.ComesLate = early < -step.FirstQuiet/2
		own.comesEarly = own.comesEarly || early > time.Hour
	}
	return points
}

// Unreachable returns the places of the writes that no fault can reach, although the user has not left them out.
func (pl *Plan) Unreachable() (places []Place) {
	for _, op := range pl.History.Operations {
		if pl.reasons[op.ID] == isUnseen {
			places = append(places, pl.placeOf(pl.pointAt(op)))
		}
	}
	return places
}

// Omitted lists the writes, calls and reads that get no fault in a search, or not all. It returns one line per reason,
// in the form "operation, operation: reason". Call Faults first, which notes further reasons.
func (pl *Plan) Omitted() (lines []string) {
	const shown = 5
	labels := map[string]map[string]bool{}
	hasPoint := map[string]bool{}
	for _, p := range pl.points {
		hasPoint[pl.queryLabelOf(*p.Operation)] = true
	}
	for _, op := range pl.History.Operations {
		why := pl.reasons[op.ID]
		if why == "" {
			continue
		}
		label := pl.queryLabelOf(*op)
		if op.Kind != history.Query {
			label = labelOf(op)
		}
		if why == onlyPolls && hasPoint[label] { // it gets its faults when it finds work
			continue
		}
		if labels[why] == nil {
			labels[why] = map[string]bool{}
		}
		labels[why][label] = true
	}
	for _, why := range slices.Sorted(maps.Keys(labels)) {
		names := slices.Sorted(maps.Keys(labels[why]))
		if len(names) > shown+1 {
			names = append(names[:shown], fmt.Sprintf("and %d more", len(names)-shown))
		}
		if why == isInLoop {
			why += " (`every` includes it)"
		}
		lines = append(lines, strings.Join(names, ", ")+": "+why)
	}
	return lines
}
