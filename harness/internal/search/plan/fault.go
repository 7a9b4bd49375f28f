package plan

import (
	"cmp"
	"slices"

	"lostreply/harness/history"
)

// Fault is one row of the fault table, [Faults]. Most faults hold a worker at an injection point, run some actions
// meanwhile, and then end the hold. For example, a lost reply holds a call at its reply and then resets the connection.
type Fault struct {
	FaultID FaultID
	// Kind is what a scenario, --only and --skip select, such as "crash". Several rows may share a kind.
	Kind string
	At   PointKind
	// QuickAt has the kinds of points at which a quick search injects the fault.
	QuickAt PointKind
	// IsQuickInJob makes the fault quick in a background job, where no client would see an error and retry.
	IsQuickInJob bool
	// needs selects the points at which the fault is possible. Nil selects every point of the kinds in At.
	needs predicate
	// adjust completes a point with what the fault's steps need. It may be nil.
	adjust func(*Plan, Point) Point

	// Phase is where the operation is held: at the Request, before the server sees it, or at the Reply, after the
	// server has processed it. If Phase is empty, the actions place themselves among the steps of the workload.
	Phase history.Phase
	// inStream holds a streamed Reply only after half of its events.
	inStream  bool
	meanwhile []action
	end       action

	// Description is a noun phrase for reports, such as "crash before the reply arrives". TypicalBug is an example of
	// what the fault reveals, for the docs. Both are for display only.
	Description, TypicalBug string

	// cell is zero for a listed row.
	cell cell
	// index is the place of the row in the table. The traits are those of its actions.
	index int
	traits
	// hasSecondInstance is true if another instance of the held program gets the rival's work: see atSecondInstance.
	hasSecondInstance bool
}

// FaultID uniquely identifies a row of the fault table, such as "crash-after-call". The IDs of planned faults derive
// from it, and known failures name it, so it must not change when the row is moved or reworded.
type FaultID string

// RowOf returns the row with an ID, or false if there is none.
func RowOf(id FaultID) (Fault, bool) {
	for _, row := range append([]Fault{reversedSides}, Faults...) {
		if row.FaultID == id {
			return row, true
		}
	}
	return Fault{}, false
}

// predicate reports whether an injection point satisfies a condition of the fault table.
type predicate func(pl *Plan, p Point) bool

// holds evaluates the predicate. Nil holds everywhere.
func (needs predicate) holds(pl *Plan, p Point) bool { return needs == nil || needs(pl, p) }

func both(first, second predicate) predicate {
	return func(pl *Plan, p Point) bool { return first.holds(pl, p) && second.holds(pl, p) }
}

// of returns the row for some cells.
func of(id FaultID, c cell, description, typicalBug string, options ...option) Fault {
	return c.fault().with(id, description, typicalBug, options)
}

// listed returns a row outside the product. Without `ends`, it releases the operation.
func listed(id FaultID, kind string, at PointKind, phase history.Phase, description, typicalBug string, options ...option) Fault {
	return Fault{Kind: kind, At: at, Phase: phase, end: released}.with(id, description, typicalBug, options)
}

func (f Fault) with(id FaultID, description, typicalBug string, options []option) Fault {
	f.FaultID = id
	f.Description = description
	f.TypicalBug = typicalBug
	for _, each := range options {
		each(&f)
	}
	return f
}

// option sets what a row does not get from its cell.
type option func(*Fault)

func when(needs predicate) option                 { return func(f *Fault) { f.needs = both(f.needs, needs) } }
func onlyWhen(needs predicate) option             { return func(f *Fault) { f.needs = needs } }
func adjusted(by func(*Plan, Point) Point) option { return func(f *Fault) { f.adjust = by } }
func during(actions ...action) option             { return func(f *Fault) { f.meanwhile = actions } }
func ends(end action) option                      { return func(f *Fault) { f.end = end } }
func kind(name string) option                     { return func(f *Fault) { f.Kind = name } }
func alsoAt(kinds PointKind) option               { return func(f *Fault) { f.At |= kinds } }
func inStream(f *Fault)                           { f.inStream = true }
func quick(f *Fault)                              { f.QuickAt = f.At }
func quickInJob(f *Fault)                         { f.IsQuickInJob = true }

// action is a building block of a fault, such as starting a second worker or resetting a connection. It runs while a
// worker's operation is blocked, or resolves that operation.
type action struct {
	// write appends the action's scenario steps to a script.
	write func(*script, Point)
	traits
}

// traits are the properties of an action that affect where it is possible, and how its run is judged.
type traits struct {
	crashes bool // a program is killed
	lasts   bool // it begins an outage that only time ends
	rival   rivalKind
	// passesTime is true if the rival needs a timeout or an expiry, so that the hold must not be shortened.
	passesTime    bool
	hasTwoWorkers bool // the rival is a second instance of the worker
	// hasEarlyRival is true if that instance runs from the start where it can: see Plan.withEarlyRivals.
	hasEarlyRival bool
	sendsRequest  bool // the rival is a request or a webhook, which may come while a handler is held
	losesLock     bool // the held worker may notice that, and rightly give up
	actsOnRequest bool // the client's latest request is duplicated or cut off
}

// rivalKind says what runs while an operation is held.
type rivalKind int

const (
	noRival   rivalKind = iota
	sameWork            // another worker or request does the same work
	otherSide           // the other side of a `concurrently` step
)

// and merges the traits of two actions.
func (t traits) and(next traits) traits {
	return traits{
		crashes:       t.crashes || next.crashes,
		lasts:         t.lasts || next.lasts,
		rival:         cmp.Or(next.rival, t.rival),
		passesTime:    t.passesTime || next.passesTime,
		hasTwoWorkers: t.hasTwoWorkers || next.hasTwoWorkers,
		hasEarlyRival: t.hasEarlyRival || next.hasEarlyRival,
		sendsRequest:  t.sendsRequest || next.sendsRequest,
		losesLock:     t.losesLock || next.losesLock,
		actsOnRequest: t.actsOnRequest || next.actsOnRequest,
	}
}

// completed returns the rows with the fields that follow from their place and their actions.
func completed(rows []Fault) (all []Fault) {
	for _, row := range rows {
		row.index = len(all)
		for _, each := range row.actions() {
			row.traits = row.and(each.traits)
		}
		all = append(all, row)
		if row.sendsRequest && row.At != atBegin { // each instance has its own pool
			all = append(all, row.atSecondInstance())
		}
	}
	return all
}

// atSecondInstance returns the row that follows f in the table, in which the rival's work goes to another instance.
// Nothing in the run of f can show that this is needless: a lock in memory may reject a request just as a store would,
// and a job may wait in a queue.
func (f Fault) atSecondInstance() Fault {
	f.FaultID += "-at-second-server"
	f.Description += ", on a second instance"
	f.TypicalBug = "relies on a lock in its memory"
	// Each such fault costs the start of a program, and most races show at a commit or a call.
	f.QuickAt &= anyCall | atBatch | atWrite
	needs := f.needs
	adjust := f.adjust
	f.needs = func(pl *Plan, p Point) bool { return needs.holds(pl, p) && f.reachesSecondInstance(pl, p) }
	f.adjust = func(pl *Plan, p Point) Point {
		p.Params.SecondServes = p.isServed() || pl.getsOtherSidesRequest(p)
		if adjust != nil {
			return adjust(pl, p)
		}
		return p
	}
	f.hasSecondInstance = true
	f.index++
	return f
}

// holdsSide reports whether the fault holds one side of a race at a breakpoint.
func (f Fault) holdsSide() bool { return f.rival == otherSide && f.holdsPoint() }

// holdsPoint reports whether the fault holds a worker at its injection point.
func (f Fault) holdsPoint() bool { return f.Phase != "" }

func (f Fault) actions() []action { return append(slices.Clip(f.meanwhile), f.end) }

// appliesAt reports whether the fault is possible at p.
func (f Fault) appliesAt(pl *Plan, p Point) bool {
	needsNoConnection := f.crashes || f.holdsSide()
	fitsSQLite := p.isCommit() && needsNoConnection
	switch {
	case f.At&p.PointKind == 0:
		return false
	case f.inStream && !p.isStreamed():
		return false
	case f.hasTwoWorkers && pl.hasOneInstance(p.Origin):
		return false
	case p.Observed && p.PointKind != atBuyer && !fitsSQLite:
		return false // an SQLite commit has no connection to break, and blocks all other writers while it is held
	}
	return f.needs.holds(pl, p) && pl.canInject(f, p)
}

// isAtWholeJob reports whether the fault targets no single operation.
func (f Fault) isAtWholeJob() bool { return f.At&atWholeJob != 0 }
