// Package compare decides whether a run passes, by comparing its final state with that of a fault-free run. Package
// oracle selects the fault-free runs, and classifies the differences that remain.
//
// Suppose that a worker is killed after charging 49 EUR, and charges again. The run's [FinalState] contains two
// charges, and the expected one contains one. [Model.Compare] returns one [Difference]. No [Rule] tolerates it, so the
// run fails. Read the files in this order:
//
//  1. entity.go folds a run's effects into entities. final_state.go collects them, without the background activity that
//     background.go recognizes.
//  2. values.go infers which values are nondeterministic, and defines equality for them.
//  3. compare.go pairs the entities of two final states. symbols.go checks that generated ids are used consistently,
//     and replies.go compares the clients' responses.
//  4. Each rule_*.go tolerates one kind of difference. purchase.go finds a charge that buys nothing.
//  5. checks.go, refusal.go and subscriptions.go check runs that have no fault-free equivalent.
package compare

import (
	"maps"
	"slices"
	"sync"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
)

// Samples contains the fault-free runs from which Learn infers what may vary between correct runs.
type Samples struct {
	// Start and Restart are the two halves of a run without a job. Start includes one-time initialization. Restart
	// begins when the programs are started again, so it shows only background activity.
	Start, Restart history.History
	// Baseline is a run of the job. Later is the same run at another date, and Renumbered the same with shifted id
	// sequences. Two runs two jobs. Renumbered and Two may be empty.
	Baseline, Later, Renumbered, Two history.History
	// Refusal is a run in which the job's payment gets a permanent error: see Model.Payment. It is empty if the job
	// makes no payment, and in a dry run.
	Refusal history.History `json:",omitzero"`
	// Before is the baseline of the prerequisite job, if there is one. Every run of this job includes that job.
	Before history.History `json:",omitzero"`
	// Other is set if Baseline runs two different jobs. It contains the samples for the reverse order.
	Other *Samples `json:"-"`
	// Solos may be set with Other. The generated values are then learned from each job alone. Such a model must not
	// decide a pass: it may mistake a value that only the pair writes, such as a sum, for a random number.
	Solos *[2]Solo `json:"-"`
	// Job is the job's input as text: its SQL, its command and its requests.
	Job string
	// OwnWords lists the words of Job that the second job's input lacks, such as ann1. The JSON key is the one that
	// recordings use.
	OwnWords []string `json:"Marks"`
	// Added maps each store to the last transaction in Baseline that belongs to submitting the job. It is nil if the
	// job is submitted as a request.
	Added map[string]int
	// Senders names the client programs that submit the job. They are not under test.
	Senders []string
	// Seeded is true if the job already exists when the programs start, so the Start sample includes it too.
	Seeded bool
	Known  Knowledge
}

// Model describes the valid final states of a job, as inferred from its Samples. It is safe for concurrent use.
type Model struct {
	Samples
	// These are the final states of the samples Baseline, Later and Start. IdleState is the state without this job:
	// that of Before if there is one, and otherwise StartState.
	BaselineState, LaterState, StartState, IdleState *FinalState
	// RefusedState is the final state of the Refusal sample, or nil.
	RefusedState *FinalState
	renumbered   *FinalState
	two          func() *FinalState

	background background
	expiring   map[string]bool // groups whose old rows are purged
	jobGroups  map[string]bool // see IsJobSource
	duplicated map[string]bool // see HasDuplicate
	generated  map[field]*variation
	notID      map[field]bool // fields that differ from their row's key in some sample
	links      map[position][]position
	// repeated marks positions where two baseline entities share a symbol, such as two rows with one batch id. They
	// must share it in every run. Elsewhere, sharing may be a coincidence, as when one worker happens to process both
	// jobs.
	repeated   map[position]bool
	purchases  []purchase
	heartbeats func() map[string]bool
	answers    map[Role][]Exception
	roles      sync.Map // caches Role: field → Role
}

// field identifies a column or call argument across all entities of a group.
type field struct{ group, name string }

// Learn infers a Model from fault-free runs: which changes are background activity, which values are generated, and
// which ids refer to each other.
func Learn(s Samples) *Model {
	m := &Model{
		Samples:   s,
		answers:   s.Known.Declared.answers(),
		generated: map[field]*variation{},
		notID:     map[field]bool{},
		links:     map[position][]position{},
		repeated:  map[position]bool{},
	}
	m.heartbeats = sync.OnceValue(s.Restart.Heartbeats)
	m.two = sync.OnceValue(func() *FinalState { return m.FinalStateOf(s.Two) })
	m.learnBackground()
	m.learnExpiring()
	m.BaselineState, m.LaterState = m.FinalStateOf(s.Baseline), m.FinalStateOf(s.Later)
	m.renumbered, m.StartState = m.FinalStateOf(s.Renumbered), m.FinalStateOf(s.Start)
	if len(s.Refusal.Workers) > 0 {
		m.RefusedState = m.FinalStateOf(s.Refusal)
	}
	m.learnPurchases()
	if m.IdleState = m.StartState; len(s.Before.Workers) > 0 {
		m.IdleState = m.FinalStateOf(s.Before)
	}
	if s.Other != nil { // each order may produce entities that the other does not
		other := Learn(*s.Other)
		m.purchases = slices.Concat(m.purchasesByJob(other), other.purchasesByJob(m))
		maps.Copy(m.background.own, other.background.own)
		for at, has := range other.background.hasOwnSteps { // either order may reveal the job's increments
			m.background.hasOwnSteps[at] = m.background.hasOwnSteps[at] || has
		}
		m.BaselineState, m.LaterState = m.BaselineState.with(other.BaselineState), m.LaterState.with(other.LaterState)
		m.renumbered = m.renumbered.with(other.renumbered)
	}
	baseline, later := m.BaselineState, m.LaterState
	if s.Solos != nil {
		baseline, later, m.renumbered = m.soloStates()
	}
	for _, f := range slices.Concat(m.BaselineState.All, m.renumbered.All, entity.AllIn(s.Two)) {
		for name, value := range f.Final() {
			m.notID[field{f.Group, name}] = m.notID[field{f.Group, name}] || value != f.ID
		}
	}
	m.learnValues(baseline, later, m.renumbered)
	m.learnLinks(baseline, later, m.renumbered)
	m.learnJobGroups()
	m.learnDuplicates()
	return m
}

// Run is the final state of a run under test, with the context that the rules and checks need.
type Run struct {
	*FinalState
	// Obstacle is set if the fault makes it impossible even for a correct program to finish the job.
	Obstacle Obstacle
	// IsRace is true if the only fault is that two requests run concurrently. Neither may then fail with a 5xx.
	IsRace bool
	// HasTwoJobs is true if two jobs ran concurrently, and neither was interrupted.
	HasTwoJobs bool
	// Accepted lists the known bugs for this run's fault.
	Accepted []Exception
	// Results supplies the severity heuristic. If it is nil, Compare does not check charges and response bodies.
	Results Results
	// IsQuestion reports whether a difference would be a question rather than a finding. An answer about a
	// [Class] applies only to questions, and to nothing if IsQuestion is nil.
	IsQuestion func(*Comparison, Difference) bool
}

// Results estimates which data matters; package classify implements it. Because it is heuristic, only the checks use
// it, and no Rule does.
type Results interface {
	// IsResult reports whether a field of f, or f itself for Whole, is a significant result of the job.
	IsResult(f *Entity, field string) bool
	// IsState reports whether a field tracks the job's progress, such as orders.status.
	IsState(group, field string) bool
	// HoldsAmounts reports whether a field contains a monetary amount in the baseline.
	HoldsAmounts(group, field string) bool
}

// Comparison is the result of comparing a run with one expected final state.
type Comparison struct {
	*Model
	Run
	Expected    *FinalState
	Differences []Difference
}

// Passes reports whether every difference is tolerated by a rule.
func (c *Comparison) Passes() bool {
	return !slices.ContainsFunc(c.Differences, func(d Difference) bool { return d.Rule == "" })
}

// Rule tolerates one kind of difference that a correct program can produce, such as a duplicate PUT.
type Rule struct {
	Name string
	// Text and Example document the rule in docs/reference/RULES.md. Broken names a buggy benchmark case that resembles
	// what the rule tolerates, and must still fail.
	Text, Example, Broken string
	tolerates             func(c *Comparison, d Difference) bool
}

// Rules lists every rule that can tolerate a difference, in the order in which they are tried.
var Rules = []Rule{
	answered,
	atLeastOnce,
	atMostOnce,
	sameSum,
	parked,
	samePut,
	inFlight,
	sameMessage,
	compensated,
	refunded,
	blocked,
	baselineDuplicate,
	harmless,
	accepted,
}

// applyRules returns a copy of c with the given differences, each labelled with the first rule that tolerates it. The
// rules see the unlabelled differences, so they can't depend on each other.
func (c Comparison) applyRules(differences []Difference) *Comparison {
	c.Differences = differences
	c.countAlike()
	result := c
	result.Differences = slices.Clone(differences)
	for i, d := range differences {
		if at := slices.IndexFunc(Rules, func(r Rule) bool { return r.tolerates(&c, d) }); at >= 0 {
			result.Differences[i].Rule = Rules[at].Name
		}
	}
	return &result
}
