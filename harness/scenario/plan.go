package scenario

import (
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"lostreply/harness/fault"
	"lostreply/harness/scenario/yaml"
)

// Plan follows the steps of a scenario without running them. Each step reports its mistakes to the plan, and asks
// it what earlier steps have done: which workers run, and which events are held.
type Plan struct {
	Scenario *Scenario
	System   *System
	// Kind is the kind of the current step, such as "kill".
	Kind string
	// Decoded is true if the scenario and its system were decoded without mistakes. If it is false, a value may be
	// empty only because of a mistake that the decoder has already reported.
	Decoded bool

	// undecodedStart is true if a step that starts a worker could not be decoded. Unknown workers are then not
	// reported, because that step may start them.
	undecodedStart bool

	problems    *problemList
	warnings    *problemList // for lint
	result      *planResult
	firstPass   *planResult        // tells a second pass about later steps; empty in the first. See Scenario.plan
	workers     map[string]*Worker // the latest incarnation of each
	held        map[fault.Address]bool
	namedChecks map[string]bool // names of checks (as)
	state       map[any]any     // see State
	atEnd       []func()        // see AtEnd
	checks      int
	stateChecks int // checks of anything but a worker's output
}

func newPlan(s *Scenario, decoded bool, firstPass *planResult) *Plan {
	return &Plan{
		Scenario: s, System: s.System, Decoded: decoded, problems: &problemList{}, warnings: &problemList{},
		result: newPlanResult(), firstPass: firstPass, workers: map[string]*Worker{}, held: map[fault.Address]bool{},
		namedChecks: map[string]bool{}, state: map[any]any{},
	}
}

// validate reports the mistakes that the decoder can't find. If the file could not be decoded as a whole, it leaves
// out mistakes that may only follow from that.
func (s *Scenario) validate(problems *problemList, decoded bool) {
	for _, script := range s.Services.Entries {
		call, known := s.System.Call(script.Name)
		if !known {
			problems.addf(script.At, "%s", yaml.Unknown("call", script.Name, s.System.CallNames()))
		} else if decoded {
			problems.add(ValidateScript(call, script.Value))
		}
	}
	problems.add(s.plan(decoded))
}

// Prepare plans the steps of a scenario that lostreply has made itself. It ignores mistakes.
func (s *Scenario) Prepare() { s.plan(false) }

// plan plans the steps, and returns their mistakes. If a worker is scheduled, it makes a second pass over the steps.
// The step that starts the worker must know about the schedule, which comes only in a later step.
func (s *Scenario) plan(decoded bool) yaml.Problems {
	p := newPlan(s, decoded, &planResult{})
	p.planSteps()
	if slices.ContainsFunc(p.result.incarnations, func(worker *Worker) bool { return worker.Scheduled }) {
		p = newPlan(s, decoded, p.result)
		p.planSteps()
	}
	if decoded {
		p.finish()
	}
	s.planned, s.warnings = p.result, p.warnings.list
	return p.problems.list
}

func (p *Plan) planSteps() {
	for _, step := range p.Scenario.Steps {
		p.planStep(step)
	}
	for _, step := range p.Scenario.Expect {
		if step.Kind != "check" && step.Kind != "note" && step.Kind != "" {
			p.Problemf(step.At, "expect takes only checks and notes; %s belongs under steps", step.Kind)
			continue
		}
		p.planStep(step)
	}
}

// passiveSteps are the steps that only wait or check.
var passiveSteps = map[string]bool{"wait": true, "check": true, "await": true, "note": true}

func (p *Plan) planStep(step Step) {
	if step.Action == nil { // the decoder has reported it
		return
	}
	p.Kind = step.Kind
	if !passiveSteps[step.Kind] {
		for _, worker := range p.result.incarnations {
			worker.Awaited = false
		}
		p.result.endsByFact = false
	}
	step.Action.Plan(p)
	p.markConcurrent(nil)
}

// finish reports the mistakes that are only known after all steps.
func (p *Plan) finish() {
	for _, name := range p.WorkerNames() {
		for _, breakpoint := range p.workers[name].Held {
			p.Problemf(breakpoint.At, "worker %s stays held at %s: follow this breakpoint with "+
				"release, kill or another fault", name, breakpoint.Address.Event)
		}
	}
	for _, validate := range p.atEnd {
		validate()
	}
	s := p.Scenario
	switch {
	case p.checks == 0:
		p.Problemf(s.At, "the scenario checks nothing: add at least one check of a fact or a journal")
	case p.stateChecks == 0:
		p.Problemf(s.At, "only a worker's output is checked: "+
			"add a check of a fact, a journal, a file or how a worker ended")
	}
	if s.Variant.Value == "" {
		return
	}
	p.problems.mustBeOneOf("variant", s.Variant, p.System.VariantNames())
	if len(s.MustFail) == 0 && !p.result.exposes && !p.result.expectsError {
		p.Problemf(s.Variant.At, "variant %s, but nothing shows that it was in effect: "+
			"add exposes: to the check that shows its damage, or let a step or an ended check "+
			"expect the exit status that it causes", s.Variant.Value)
	}
}

// Problemf reports a mistake. The message also says how to correct it.
func (p *Plan) Problemf(at yaml.Position, format string, arguments ...any) {
	p.problems.addf(at, format, arguments...)
}

// Warnf reports something that is valid, but probably not meant. `lint` prints it.
func (p *Plan) Warnf(at yaml.Position, format string, arguments ...any) {
	p.warnings.addf(at, format, arguments...)
}

// AtEnd calls validate after all steps are planned, unless a part of the file could not be decoded.
func (p *Plan) AtEnd(validate func()) { p.atEnd = append(p.atEnd, validate) }

// State returns the plan's only value of type T. Steps use it to pass something to later steps. At first, it is T's
// zero value.
func State[T any](p *Plan) *T {
	var key *T
	if p.state[key] == nil {
		p.state[key] = new(T)
	}
	return p.state[key].(*T)
}

// ValidateEvent reports a name that can't be an event of the system. An empty name is fine.
func (p *Plan) ValidateEvent(name yaml.Text) {
	if name.Value == "" {
		return
	}
	p.result.events[name.Value] = true
	if err := p.System.validateEventName(name.Value); err != nil {
		p.Problemf(name.At, "%v", err)
	}
}

// ValidateFact reports a fact that the system does not have.
func (p *Plan) ValidateFact(name yaml.Text) {
	p.problems.mustBeOneOf("fact", name, p.System.Facts.Names())
}

// Database returns the name of the database that a step means. It reports an unknown database, and a missing name
// if the system has several.
func (p *Plan) Database(at yaml.Position, name yaml.Text) string {
	p.System.validateDatabaseName(p.problems, at, name)
	return p.System.DatabaseOf(name)
}

// MarkStarted marks workers as started, and reports the step's mistakes. The argument as has the workers' names. If it
// is empty, there is one worker, named like the program. If keepsRunning is false, the workers end within the step.
func (p *Plan) MarkStarted(
	at yaml.Position, program yaml.Text, as Names, args yaml.Map[yaml.Value], keepsRunning bool,
) {
	if !p.Decoded && (program.Value == "" || slices.Contains(as.Values(), "")) {
		p.undecodedStart = true
		return
	}
	if known, ok := p.System.findProgram(p.problems, program); ok {
		known.validateArgs(p.problems, at, program.Value, args)
		if known.Sidecar {
			p.Problemf(program.At, "program %s is a sidecar, so it is already running", program.Value)
		}
	}
	p.result.programs[program.Value] = true
	as = as.Or(program)
	for i, name := range as {
		if slices.Contains(as[:i].Values(), name.Value) {
			p.Problemf(name.At, "two workers are called %s here: give each a name of its own", name.Value)
			continue
		}
		p.start(at, name, program.Value, keepsRunning)
	}
	p.markConcurrent(as.Values())
}

// CountCheck counts a check, because a scenario without one could not fail. Set outputOnly for a check of a worker's
// output. A scenario needs at least one check of something else.
func (p *Plan) CountCheck(outputOnly bool) {
	p.checks++
	if !outputOnly {
		p.stateChecks++
	}
}

// MarkExposed notes that a check shows the damage that the scenario's variant does.
func (p *Plan) MarkExposed() { p.result.exposes = true }

// MarkCrashed notes that a step crashes or restarts the server of a store.
// Standby is true if a second server must be there to take over.
func (p *Plan) MarkCrashed(database string, standby bool) {
	p.result.servers[database] = p.result.servers[database] || standby
}

// NameCheck notes the name of a check. Later checks can compare with its value.
func (p *Plan) NameCheck(at yaml.Position, name string) {
	if p.namedChecks[name] {
		p.Problemf(at, "a second check is called %q", name)
	}
	p.namedChecks[name] = true
}

// ValidateSignal reports a signal that a step can't send. KILL, STOP and CONT have their own steps.
func (p *Plan) ValidateSignal(name yaml.Text) {
	stepBySignal := map[string]string{"KILL": "kill", "STOP": "stop", "CONT": "continue"}
	if step := stepBySignal[strings.TrimPrefix(name.Value, "SIG")]; step != "" {
		p.Problemf(name.At, "%s has its own step: write %s: {worker: …}", name.Value, step)
		return
	}
	p.validateSignalName(name.At, name.Value)
}

// validateSignalName reports a name that no signal has.
func (p *Plan) validateSignalName(at yaml.Position, name string) {
	if unix.SignalNum("SIG"+name) == 0 {
		p.Problemf(at, "unknown signal %q: write it without SIG, such as TERM", name)
	}
}
