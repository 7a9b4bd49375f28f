package scenario

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"lostreply/harness/internal/faultkind"
	"lostreply/harness/scenario/yaml"
)

// KindAtPoint joins a kind of fault and the name of a point in one word of a selection.
const KindAtPoint = " at "

// DefaultHorizon is just under the 24 hours for which payment providers remember an idempotency key.
const DefaultHorizon = 23 * time.Hour

// Search selects the faults that a searching scenario injects. A file may give just the value of Only.
type Search struct {
	At     yaml.Position `key:"-"`
	Only   Names         `key:"only" doc:"The kinds of fault to inject, their families, or transient. Default: transient."`
	Skip   Names         `key:"skip" doc:"The kinds or families to leave out."`
	Since  yaml.Text     `key:"since" doc:"A mark among the steps. What comes before it, such as a login, gets no fault."`
	Points Names         `key:"at" doc:"Only the points with one of these names, programs, tables, keys or services, or the faults with these names, as in a .known file. * stands for any text."`
	NotAt  Names         `key:"not_at" doc:"Like at, but the points to leave out. KIND at POINT leaves out one kind there. A commit that also writes another table stays in."`
	Every  Names         `key:"every" doc:"Tables, keys, services or calls whose loops get faults in every iteration, and not only in the first ones."`
	Keys   Names         `key:"keys" doc:"The keys of Redis that the kind redis-data-loss deletes. * stands for any text. Default: all."`

	Lasting time.Duration `key:"lasting" min:"1" doc:"How long an outage of a call or a store, or a slow service, lasts. Default: 5m."`

	// invariants is the check of all invariants, which a search implies. It is only planned, which validates them.
	invariants Step
}

// searchKeys is a Search in the form of a mapping.
type searchKeys Search

// DecodeStrict decodes a kind, a list of kinds, or a mapping.
func (s *Search) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	if node.Kind == yaml.MappingNode {
		dec.Decode(node, (*searchKeys)(s))
	} else {
		s.At = dec.PositionOf(node)
		dec.Decode(node, &s.Only)
	}
	var implied struct {
		Check struct {
			Invariants string `key:"invariants"`
		} `key:"check"`
	}
	implied.Check.Invariants = AllInvariants
	dec.Decode(yaml.Encode(implied), &s.invariants)
}

// StrictSchema returns the JSON Schema for a kind, a list of kinds, or a mapping.
func (Search) StrictSchema(g *yaml.Generator) map[string]any {
	return map[string]any{"anyOf": []any{oneOrMany(), g.SchemaOf(searchKeys{})}}
}

// Names reports whether the scenario asks for a kind of fault by its name.
func (s *Search) Names(kind string) bool { return slices.Contains(s.Only.Values(), kind) }

// LastsFor returns how long a lasting fault lasts. The default is typical of a failover or a bad deployment, and outlasts the
// retries of an SDK.
func (s *Search) LastsFor() time.Duration { return cmp.Or(s.Lasting, 5*time.Minute) }

// Skips reports whether the scenario leaves out a kind of fault under `skip`.
func (s *Search) Skips(kind string) bool {
	return slices.ContainsFunc(s.Skip.Values(), func(name string) bool { return faultkind.Selects(name, kind) })
}

// SelectsTransient reports whether the search injects any transient kind.
func (s *Search) SelectsTransient() bool {
	return slices.ContainsFunc(faultkind.Table, func(k faultkind.Kind) bool {
		return faultkind.IsTransient(k.Name) && s.Selects(k.Name)
	})
}

// Selects reports whether the search injects a kind of fault.
func (s *Search) Selects(kind string) bool {
	selects := func(name string) bool { return faultkind.Selects(name, kind) }
	if s.Skips(kind) {
		return false
	}
	if len(s.Only) == 0 {
		return faultkind.IsTransient(kind)
	}
	return slices.ContainsFunc(s.Only.Values(), selects)
}

// HorizonOf returns how long each run of a search lasts, apart from its `advance` steps.
func (s *Scenario) HorizonOf() time.Duration { return cmp.Or(s.Horizon, DefaultHorizon) }

// validateSearch reports the errors of the keys `faults` and `horizon`, and what a search can't be combined with.
func (p *Plan) validateSearch() {
	s := p.Scenario
	if s.Faults == nil {
		if s.Horizon > 0 {
			p.Problemf(s.At, "horizon is for a search: add `faults: transient`, or end the steps with `settle`")
		}
		if s.SafetyOnly {
			p.Problemf(s.At, "safety_only is for a search: add `faults: transient`, or remove it")
		}
		return
	}
	p.validateSelection()
	if p.result.exposes {
		p.Problemf(s.Faults.At, "exposes expects the damage in every run: state what must hold instead, and list "+
			"this scenario under `fails` of the variant")
	}
	if s.Ends != "" {
		p.Problemf(s.At,
			"every run of a search lasts until its horizon: remove `ends`, and shorten `horizon` if needed")
	}
	if len(s.System.Invariants.Entries) > 0 {
		p.planStep(s.Faults.invariants)
	}
	isCheck := func(step Step) bool { return step.Kind != "note" }
	if !slices.ContainsFunc(s.Expect, isCheck) && len(s.System.Invariants.Entries) == 0 {
		p.Problemf(s.Faults.At, "only `expect` and the invariants judge a run with a fault: add a check under expect")
	}
}

// validateSelection reports the errors within the key `faults`.
func (p *Plan) validateSelection() {
	s := p.Scenario
	for _, kind := range s.Faults.Only {
		p.validateKind(kind)
	}
	for _, kind := range s.Faults.Skip {
		p.validateKind(kind)
		for _, wanted := range s.Faults.Only.Values() {
			if faultkind.Selects(kind.Value, wanted) {
				p.Problemf(kind.At, "%s is under both only and skip: keep one", wanted)
			}
		}
	}
	for _, place := range slices.Concat(s.Faults.Points, s.Faults.NotAt) {
		if slices.Contains(faultkind.All(), place.Value) || place.Value == faultkind.Transient {
			p.Problemf(place.At, "%s is a kind of fault: put it under only or skip", place.Value)
		}
		kind, _, hasKind := strings.Cut(place.Value, KindAtPoint)
		if hasKind && slices.Contains(faultkind.Groups(), kind) {
			p.Problemf(place.At, "%s selects several kinds, but only one may stand before `at`: list each", kind)
		} else if hasKind && !strings.ContainsAny(kind, " *") { // a fault's name also has an "at": "deadlock: web, at commit"
			p.problems.mustBeOneOf("kind of fault", yaml.Text{Value: kind, At: place.At}, faultkind.All())
		}
	}
	if since := s.Faults.Since; since.Value != "" && !p.HasMark(since.Value) {
		p.Problemf(since.At, "no step marks %[1]s: add `mark: {as: %[1]s}` where the search should begin", since.Value)
	}
	if len(s.Faults.Keys) > 0 && !s.Faults.Names(faultkind.RedisDataLoss) {
		p.Problemf(s.Faults.Keys[0].At, "keys is for the kind redis-data-loss: add only: [transient, redis-data-loss]")
	}
	if s.Faults.Names(faultkind.RedisDataLoss) && s.System.Servers[RedisName] == nil {
		p.Problemf(s.Faults.At, "the kind redis-data-loss needs Redis, but the system has none: add redis: {} to it")
	}
	isRace := func(step Step) bool { return step.Kind == "concurrently" }
	if s.Faults.Names(faultkind.Race) && !slices.ContainsFunc(s.Steps, isRace) {
		p.Problemf(s.Faults.At, "the kind race needs a step that says what races: concurrently: [A, B]")
	}
}

// validateKind reports a name that is neither a kind of fault nor a group of kinds.
func (p *Plan) validateKind(kind yaml.Text) {
	if kind.Value != "" || p.Decoded {
		p.problems.mustBeOneOf("kind of fault", kind, append(faultkind.Groups(), faultkind.All()...))
	}
}

// InjectedFault describes the fault of a run, for the table `fault` of a check that queries the run.
type InjectedFault struct {
	// Number is 1 for the first fault of the run, and 2 for the second.
	Number int
	Kind   string
	// Worker, Event and Phase are those of the fault's breakpoint, and empty if it has none.
	Worker, Event, Phase string
}

// AddFault records the fault of an `inject` step.
func (p *Plan) AddFault(fault InjectedFault) {
	isSame := func(other InjectedFault) bool { return other.Number == fault.Number }
	if at := slices.IndexFunc(p.result.faults, isSame); at < 0 {
		p.result.faults = append(p.result.faults, fault)
	} else if fault.Event != "" { // one fault may take several steps
		p.result.faults[at] = fault
	}
}

// InjectedFaults returns the faults of the `inject` steps.
func (s *Scenario) InjectedFaults() []InjectedFault { return s.planned.faults }

// PlanInjected plans the steps of an `inject` step. They may run in the middle of an earlier step, so each worker
// counts as running, and afterwards is as the earlier steps have left it.
//
// If incarnation is not 0, the steps apply to that start of the named worker.
func (p *Plan) PlanInjected(steps []Step, name string, incarnation int) {
	p.result.injects = true
	if current := p.workers[name]; current != nil && incarnation > 0 && incarnation != current.Incarnation {
		other := &Worker{WorkerID: current.WorkerID, Program: current.Program, at: current.at}
		other.Incarnation = incarnation
		p.workers[name], p.result.incarnations = other, append(p.result.incarnations, other)
		defer func() { p.workers[name] = current }()
	}
	before := map[*Worker]Worker{}
	for _, worker := range p.workers {
		before[worker] = *worker
		worker.Alive, worker.ExitReleased, worker.Scheduled, worker.Held = true, false, false, nil
		worker.actedOn = false // a search has made sure that its rivals may swap names
	}
	p.PlanSteps(steps)
	p.reportHeld()
	for worker, state := range before {
		state.inContainer = worker.inContainer
		*worker = state
	}
}

// Injects reports whether the scenario has an `inject` step.
func (s *Scenario) Injects() bool { return s.planned.injects }

// WithSteps returns an ordinary scenario that is like s, but has copies of the given steps and final checks. It is
// ready to run.
func (s *Scenario) WithSteps(steps, expect []Step) *Scenario {
	other := *s
	other.Faults, other.Horizon, other.MustFail = nil, 0, nil
	other.SafetyOnly = false
	other.Steps, other.Expect = nil, nil
	for _, each := range steps {
		other.Steps = append(other.Steps, each.Clone())
	}
	for _, each := range expect {
		other.Expect = append(other.Expect, each.Clone())
	}
	other.Prepare()
	return &other
}
