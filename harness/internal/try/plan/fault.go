package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/scenario"
)

// Fault is one row of the fault table, [Faults]. Most faults hold a worker at an injection point, run some actions
// meanwhile, and then end the hold. For example, a lost reply holds a call at its reply and then resets the connection.
//
// The scenario steps, the valid outcomes and the `accept` trigger are all derived from the actions.
type Fault struct {
	FaultID FaultID
	// Name is the fault kind that --only and --skip select, such as "killed". Several rows may share a kind.
	Name string
	at   pointKind
	// scope limits the row to `try` or to searches.
	scope scope
	// needs selects the points at which the fault is possible. Nil selects every point of the kinds in at.
	needs predicate
	// likely selects the points at which the fault is likely to reveal a new bug. The others require --all. Nil selects
	// every point.
	likely predicate
	// covered selects the points at which another row finds the same bugs: see Planned.IsRare. Nil selects none.
	covered predicate
	// adjust corrects a point whose occurrence number under this fault differs from the baseline. It may be nil.
	adjust func(*Plan, Point) Point

	// Phase is where the operation is held: at the Request, before the server sees it, or at the Reply, after the
	// server has processed it. If Phase is empty, the actions generate all steps of the job themselves.
	Phase     history.Phase
	meanwhile []action
	end       action

	// oncePerServer marks a fault that usually reveals the same bug at every point of a store, such as a failure to
	// reconnect. Without --all, it is injected only at the store's first point and around service calls.
	oncePerServer bool
	// alsoAtResults exempts writes of results from oncePerServer. For example, a worker may try three times to book a
	// transfer and then mark it done anyway. Only an outage that starts at that write reveals the bug.
	alsoAtResults bool
	// endsWithFix marks a fault whose injection points a correct fix may remove: see EndsWithFix.
	endsWithFix bool
	// forStripe marks a fault that also applies to jobs that Stripe initiates, such as a renewal.
	forStripe bool

	// Description is a noun phrase for reports, such as "crash before the reply arrives". typicalBug is an example of
	// what the fault reveals, for the docs. Both are for display only.
	Description, typicalBug string

	// Traits are derived from the actions by withTraits.
	Traits
}

// FaultID uniquely identifies a row of the fault table, such as "crash-after-call". Saved tests and recordings contain
// it as part of [Planned.Key], so it must not change when the row is moved or reworded.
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

func (is predicate) holdsAt(pl *Plan, p Point) bool { return is == nil || is(pl, p) }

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
	// RunKind tells the oracle which outcomes are valid after the fault.
	RunKind oracle.RunKind `json:"-"`
	// NeedsClock is true if the fault advances time for the workers, which requires the virtual clock.
	NeedsClock bool `json:",omitempty"`
	// OutlivesLease is true if a reply is held until a second worker takes over the job: see Script.SlowFor.
	OutlivesLease bool `json:",omitempty"`
	// FailsRead is true if a read query returns an error instead of its result.
	FailsRead bool `json:",omitempty"`
	// HoldsInsert is true if an INSERT is blocked inside the database server rather than by a breakpoint.
	HoldsInsert bool `json:",omitempty"`

	isDefiniteFailure bool // the error tells the worker that its request had no effect
	twoAtOnce         bool // two jobs are submitted before the workers start
	hasTwoWorkers     bool // a second instance of the worker is started
	actsOnRequest     bool // the client's latest request is duplicated or cut off
}

// and merges the traits of two consecutive actions. Where both set a value, next takes precedence.
func (t Traits) and(next Traits) Traits {
	return Traits{
		Family:            cmp.Or(next.Family, t.Family),
		RunKind:           cmp.Or(next.RunKind, t.RunKind),
		NeedsClock:        t.NeedsClock || next.NeedsClock,
		OutlivesLease:     t.OutlivesLease || next.OutlivesLease,
		FailsRead:         t.FailsRead || next.FailsRead,
		HoldsInsert:       t.HoldsInsert || next.HoldsInsert,
		isDefiniteFailure: t.isDefiniteFailure || next.isDefiniteFailure,
		twoAtOnce:         t.twoAtOnce || next.twoAtOnce,
		hasTwoWorkers:     t.hasTwoWorkers || next.hasTwoWorkers,
		actsOnRequest:     t.actsOnRequest || next.actsOnRequest,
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

// HasTwoJobs reports whether a run with these traits submits a second job.
func (t Traits) HasTwoJobs() bool {
	return t.RunKind == oracle.Race || t.RunKind == oracle.NextJob || t.RunKind == oracle.Interleaving
}

// holdsPoint reports whether the fault holds a worker at its injection point. If not, the fault's actions generate all
// steps of the job.
func (f Fault) holdsPoint() bool { return f.Phase != "" }

func (f Fault) actions() []action {
	if f.end.write == nil {
		return f.meanwhile
	}
	return append(slices.Clip(f.meanwhile), f.end)
}

// withTraits returns a copy of the fault with Traits derived from its actions.
func (f Fault) withTraits() Fault {
	f.Traits = Traits{}
	for _, each := range f.actions() {
		f.Traits = f.Traits.and(each.Traits)
	}
	return f
}

func allWithTraits(rows []Fault) []Fault {
	for i := range rows {
		rows[i] = rows[i].withTraits()
	}
	return rows
}

// appliesAt reports whether the fault can be injected at p.
func (f Fault) appliesAt(pl *Plan, p Point) bool {
	isAboutJob := f.RunKind != oracle.OneJob && f.RunKind != oracle.NoJob // changes the job's order or outcome
	needsNoConnection := f.Family == Crash || f.FaultID == sideDuringSideID
	fitsSQLite := isCommit(p) && needsNoConnection
	switch {
	case f.at&p.PointKind == 0, pl.Job.IsStripeJob() && !f.forStripe:
		return false
	case p.BeforeJob && isAboutJob:
		return false
	case p.Observed && p.PointKind != atBuyer && !fitsSQLite:
		return false // an SQLite commit has no connection to break, and blocks all other writers while it is held
	case pl.search == nil && !f.IsOfTry(), pl.search != nil && !f.appliesInSearch(pl, p):
		return false
	}
	return f.needs.holdsAt(pl, p)
}

// IsOfTry reports whether `try` injects the fault. Otherwise only a search does.
func (f Fault) IsOfTry() bool { return f.scope != onlyInSearch }

// Kinds returns the distinct fault kinds of `try`, such as "killed", in the order of the fault table.
func Kinds() (names []string) {
	for _, f := range Faults {
		if !slices.Contains(names, f.Name) && f.IsOfTry() {
			names = append(names, f.Name)
		}
	}
	return names
}

// Table renders the fault table as Markdown, for the reference documentation.
func Table() string {
	table := "| kind | round | at | fault | typical bug |\n|---|---|---|---|---|\n"
	for _, f := range Faults {
		round, _ := f.position()
		when := strconv.Itoa(int(round))
		if round == Extra {
			when = "`--all`"
		} else if f.covered != nil {
			when += " or `--all`"
		}
		only := map[scope]string{onlyInTry: " (only `try`)", onlyInSearch: " (only a search)"}[f.scope]
		table += fmt.Sprintf("| `%s` | %s | %s | %s | %s |\n", f.Name, when, f.at, f.Description+only, f.typicalBug)
	}
	return table
}

// Planned is a fault combined with the injection point at which one run injects it.
type Planned struct {
	Fault
	Point
	RunOptions
	// Round is the fault's priority among the faults of all jobs. Rank is its position within its own job, from 0.
	Round Round
	Rank  int
	// IsRare is true if the fault is in the Extra round only because other rows find the same bugs. --only may leave
	// those out, so naming its kind selects it.
	IsRare bool
	// Pair names the two jobs of an interleaving, such as "pay-beside-cancel". It is empty for other faults.
	Pair string
	// Follows is set for a next-job fault. It is the key of the fault that is injected before the second job.
	Follows string

	slowFor time.Duration // see WithExactTimers

	row    int      // index into Faults
	covers coverage // what the fault tests: see coverageOf
	// namesService is true if another service receives the same method and path, so the location must name the service.
	namesService bool
	orders       []oracle.CalibrationRun // serial executions that define an interleaving's valid outcomes
	// participants distinguishes the interleavings of one table row. It contains the two job names in order, as in
	// "pay,cancel", or the route of the request that overlaps a background task.
	participants string
	// pairsWithStripe is true for an interleaving with a job that Stripe initiates.
	pairsWithStripe bool
	// of is the plan that contains the injection point. If holdsOtherJob is true, that is the plan of the other job in
	// an interleaving.
	of            *Plan
	holdsOtherJob bool
}

// RunOptions modifies a fault's steps for a follow-up run, when the first run may have hidden a bug.
type RunOptions struct {
	// Prompt restarts a killed program immediately, so that retried requests do not arrive too late to be accepted.
	Prompt bool
	// Paused suspends the held worker during a race, so that the second worker takes the second job.
	Paused bool
	// SecondServer sends the concurrent request to a second instance of the held server: see Planned.AllowsSecondServer.
	SecondServer bool `json:",omitempty"`
	// Brief holds the worker in a race only for BriefWait. It is used if the worker timed out during a longer hold.
	Brief bool
}

// Write appends the steps that submit the job and inject the fault. The breakpoint is set at the given phase, "request"
// or "reply".
func (p Planned) Write(s *Script, phase string) {
	// If workers take one job at a time, submit both jobs before they start, so that each worker takes one.
	bothLookForWork := p.hasTwoWorkers && !p.Paused
	sharesJobs := p.RunKind == oracle.Race && bothLookForWork && s.Job.TakesOneAtATime
	s.twoAtOnce = p.twoAtOnce || sharesJobs
	s.options, s.ForTwo = p.RunOptions, p.RunKind == oracle.Race
	if p.holdsPoint() && p.RunKind != oracle.Interleaving { // an interleaving sets its own breakpoints
		s.holdAt(p.Point, phase)
		startSecondServer(s, p.Point)
	}
	for _, each := range p.actions() {
		each.write(s, p.Point)
	}
	if !p.Family.Overlaps() {
		s.awaitRedelivery()
	}
}

// AllowsSecondServer reports whether the fault holds a request handler while another request arrives, which a second
// instance of that server could handle instead. A program that uses SQLite is assumed to run only once.
func (p Planned) AllowsSecondServer() bool {
	if !p.Family.Overlaps() || !p.isServed() || p.isCalled() || p.of == nil {
		return false
	}
	sendsRequest := slices.Contains([]FaultID{
		concurrentRequest, "concurrent-webhook", overlappingWebhook, "race-two-workers", jobDuringJob.FaultID,
	}, p.FaultID)
	isEmbedded := func(s scenario.Store) bool { return s.Kind.Embedded }
	return sendsRequest && !slices.ContainsFunc(p.of.Loaded().Stores(), isEmbedded)
}

// Row returns the index of the fault's row in Faults.
func (p Planned) Row() int { return p.row }

// HasFault reports whether the run injects a fault. It is false for the fault-free runs with one job or two.
func (p Planned) HasFault() bool { return p.Name != "" }

// Severity returns the severity of the data that the fault puts at risk. A fault that requires --all is unlikely to
// reveal a bug, and gets the lowest severity.
func (p Planned) Severity() classify.Severity {
	if p.Round == Extra {
		return classify.Unknown
	}
	return max(p.priority.severity, classify.Money)
}

// OperationID returns the ID of the baseline operation at which the fault is injected, or 0 if the injection point is
// not an operation in this job's baseline.
func (p Planned) OperationID() int {
	if p.Operation == nil || p.holdsOtherJob {
		return 0
	}
	return p.ID
}

// String describes the fault for users, such as "worker, at POST /charges: crash before the reply arrives".
func (p Planned) String() string { return p.Where() + ": " + p.Description }

// Key identifies the fault and its injection point within a job, and is stable across try sessions. It is one line,
// such as "crash-after-commit worker update orders#2\n", and does not depend on any display text.
func (p Planned) Key() string {
	key := string(p.FaultID)
	if p.participants != "" {
		key += "(" + p.participants + ")"
	}
	switch {
	case p.at&atWholeJob != 0:
		return key + "\n"
	case p.PointKind == atRequest:
		return fmt.Sprintf("%s %s %s#%d\n", key, p.To, p.Label(), p.Sending)
	}
	label, server := p.location()
	key += " " + p.Worker + " " + label
	if server != "" {
		key += "@" + server
	}
	if p.nth > 1 {
		key += fmt.Sprint("#", p.nth)
	}
	if p.BeforeJob {
		key += " startup"
	}
	return key + "\n"
}

// location returns the label of the operation at the injection point, and its server if the label is ambiguous.
func (p Planned) location() (label, server string) {
	switch {
	case p.Kind == history.PeerCall:
		return LabelOf(p.Operation), p.To
	case p.Kind == history.ServiceCall && p.namesService:
		return p.Label(), p.To
	case p.Kind == history.ServiceCall:
		return p.Label(), ""
	}
	return p.Event, ""
}

// Where describes the injection point for users, such as "worker, at POST /charges".
func (p Planned) Where() string {
	switch {
	case p.at&atWholeJob != 0:
		return "the whole job"
	case p.PointKind == atRequest:
		return p.To + ", at " + p.Site()
	}
	return p.Worker + ", at " + p.Site()
}

// Site describes the injection point without its worker, such as "POST /charges". It is empty if the fault does not
// target a single operation.
func (p Planned) Site() string {
	switch {
	case p.Operation == nil || p.at&atWholeJob != 0:
		return ""
	case p.PointKind == atRequest:
		return fmt.Sprintf("request %d (%s)", p.Sending, p.Label())
	}
	where, server := p.location()
	if server != "" {
		where += " of " + server
	}
	if nth := p.nth + p.uncounted; nth > 1 {
		where += fmt.Sprintf(" (occurrence %d)", nth)
	}
	if p.Incarnation > 1 && p.of != nil && p.of.search != nil {
		where += fmt.Sprintf(" in its start %d", p.Incarnation)
	}
	if p.BeforeJob {
		where += " during startup"
	}
	return where
}

// EndsWithFix reports whether fixing the bug removes the injection point for a fault kind. For example, once a program
// publishes its message after COMMIT, the COMMIT can no longer be delayed until the message is consumed.
func EndsWithFix(kind string) bool {
	return slices.ContainsFunc(Faults, func(f Fault) bool { return f.Name == kind && f.endsWithFix })
}
