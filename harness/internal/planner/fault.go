package planner

import (
	"cmp"
	"slices"

	"lostreply/harness/history"
)

// Fault is one row of the fault table, [Faults]. Most faults hold a worker at an injection point, run some actions
// meanwhile, and then end the hold. For example, a lost reply holds a call at its reply and then resets the connection.
//
// The scenario steps and the `accept` trigger are derived from the actions.
type Fault struct {
	FaultID FaultID
	// Name is the fault kind that --only and --skip select, such as "killed". Several rows may share a kind.
	Name string
	At   PointKind
	// scope limits the row to `try` or to searches.
	scope scope
	// needs selects the points at which the fault is possible. Nil selects every point of the kinds in at.
	needs predicate
	// adjust corrects a point whose occurrence number under this fault differs from the baseline. It may be nil.
	adjust func(*Plan, Point) Point

	// Phase is where the operation is held: at the Request, before the server sees it, or at the Reply, after the
	// server has processed it. If Phase is empty, the actions generate all steps of the run themselves.
	Phase     history.Phase
	meanwhile []action
	end       action

	// Description is a noun phrase for reports, such as "crash before the reply arrives". TypicalBug is an example of
	// what the fault reveals, for the docs. Both are for display only.
	Description, TypicalBug string

	// Traits are derived from the actions. A row without actions states them.
	Traits
}

// FaultID uniquely identifies a row of the fault table, such as "crash-after-call". Saved tests and recordings contain
// it, so it must not change when the row is moved or reworded.
type FaultID string

// scope says who injects a fault. The zero value stands for both `try` and searches.
type scope int

const (
	// onlyInTry marks a fault that needs a second job or a --job command, or that changes a workload so much that its
	// checks may no longer describe a correct outcome.
	onlyInTry scope = iota + 1
	// onlyInSearch marks a fault that only a searching scenario injects.
	onlyInSearch
)

// predicate reports whether an injection point satisfies a condition of the fault table.
type predicate func(pl *Plan, p Point) bool

// action is a building block of a fault, such as starting a second worker or resetting a connection. It runs while a
// worker's operation is blocked, or resolves that operation.
type action struct {
	// write appends the action's scenario steps to a script.
	write func(*Script, Point)
	Traits
}

// Traits are the properties of an action that affect how a run is executed and judged. A fault combines the traits of
// its actions.
type Traits struct {
	Family Family
	// NeedsClock is true if the fault advances time for the workers, which requires the virtual clock.
	NeedsClock bool `json:",omitempty"`
	// OutlivesLease is true if a reply is held until a second worker takes over the job: see Script.SlowFor.
	OutlivesLease bool `json:",omitempty"`
	// FailsRead is true if a read query returns an error instead of its result.
	FailsRead bool `json:",omitempty"`
	// HoldsInsert is true if an INSERT is blocked inside the database server rather than by a breakpoint.
	HoldsInsert bool `json:",omitempty"`

	IsDefiniteFailure bool `json:"-"` // the error tells the worker that its request had no effect
	HasTwoWorkers     bool `json:"-"` // a second instance of the worker is started
	ActsOnRequest     bool `json:"-"` // the client's latest request is duplicated or cut off
}

// and merges the traits of two consecutive actions. Where both set a value, next takes precedence.
func (t Traits) and(next Traits) Traits {
	return Traits{
		Family:            cmp.Or(next.Family, t.Family),
		NeedsClock:        t.NeedsClock || next.NeedsClock,
		OutlivesLease:     t.OutlivesLease || next.OutlivesLease,
		FailsRead:         t.FailsRead || next.FailsRead,
		HoldsInsert:       t.HoldsInsert || next.HoldsInsert,
		IsDefiniteFailure: t.IsDefiniteFailure || next.IsDefiniteFailure,
		HasTwoWorkers:     t.HasTwoWorkers || next.HasTwoWorkers,
		ActsOnRequest:     t.ActsOnRequest || next.ActsOnRequest,
	}
}

// Family groups faults that tend to reveal the same bugs.
type Family string

// The fault families.
const (
	Timing           Family = ""                  // an event is delayed, repeated or reordered
	Crash            Family = "crash"             // a program is killed
	Network          Family = "cut"               // a connection is reset or stops responding
	Error            Family = "error"             // a store or service returns an error
	DuplicateWork    Family = "rival"             // two workers or requests do the same work concurrently
	Race             Family = "race"              // different jobs run concurrently
	Decline          Family = "decline"           // the payment is declined or abandoned
	Refusal          Family = "refusal"           // a service permanently rejects one job
	ClientDisconnect Family = "client-disconnect" // the client disconnects
)

// Trigger returns the name under which the `accept` section of system.yaml refers to these faults, such as "crash" or
// "timing". Families share a name if chance can decide which of them reveals a bug.
func (f Family) Trigger() string {
	switch f {
	case Network:
		return string(Error)
	case Timing, DuplicateWork, Race:
		return "timing"
	}
	return string(f)
}

// Overlaps reports whether faults of this family run two pieces of work concurrently.
func (f Family) Overlaps() bool { return f == DuplicateWork || f == Race }

// HoldsPoint reports whether the fault holds a worker at its injection point. If not, the fault's actions generate all
// steps of the job.
func (f Fault) HoldsPoint() bool { return f.Phase != "" }

func (f Fault) actions() []action {
	if f.end.write == nil {
		return f.meanwhile
	}
	return append(slices.Clip(f.meanwhile), f.end)
}

func allWithTraits(rows []Fault) []Fault {
	for i, row := range rows {
		for _, each := range row.actions() {
			rows[i].Traits = rows[i].and(each.Traits)
		}
	}
	return rows
}

// HasActions reports whether the table says how to inject the fault. If not, that depends on the kind of workload.
func (f Fault) HasActions() bool { return f.end.write != nil }

// WriteActions appends the steps of the fault at p. If the fault holds p, the script must end with its breakpoint.
func (f Fault) WriteActions(s *Script, p Point) {
	for _, each := range f.actions() {
		each.write(s, p)
	}
}

// IsOutage reports whether a store or service is unreachable for a while, so that the worker must reconnect.
func (f Fault) IsOutage() bool { return f.Family == Network && len(f.meanwhile) > 0 }

// IsOfTry reports whether `try` injects the fault.
func (f Fault) IsOfTry() bool { return f.scope != onlyInSearch }

// IsOfSearch reports whether a search can inject the fault.
func (f Fault) IsOfSearch() bool { return f.scope != onlyInTry }

// AppliesAt reports whether the fault is possible at p. A workload may have further conditions.
func (f Fault) AppliesAt(pl *Plan, p Point) bool {
	needsNoConnection := f.Family == Crash || f.FaultID == SideDuringSide
	fitsSQLite := p.IsCommit() && needsNoConnection
	switch {
	case f.At&p.PointKind == 0:
		return false
	case f.HasTwoWorkers && pl.HasOneInstance(p.Origin):
		return false
	case p.Observed && p.PointKind != AtBuyer && !fitsSQLite:
		return false // an SQLite commit has no connection to break, and blocks all other writers while it is held
	}
	return f.needs == nil || f.needs(pl, p)
}

// Adjust returns p as a run with this fault reaches it, which may differ from the baseline.
func (f Fault) Adjust(pl *Plan, p Point) Point {
	if f.adjust == nil {
		return p
	}
	return f.adjust(pl, p)
}

// IsAtWholeJob reports whether the fault targets no single operation.
func (f Fault) IsAtWholeJob() bool { return f.At&AtWholeJob != 0 }
