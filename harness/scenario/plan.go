package scenario

import (
	"maps"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/scenario/yaml"
)

// Plan validates the steps of a scenario statically. Each step reports its problems to the Plan, and queries the state
// that earlier steps have left: which workers run, and which events are held.
type Plan struct {
	Scenario *Scenario
	System   *System
	// Kind is the kind of the current step, such as "kill".
	Kind string
	// Decoded is true if the scenario and its system were decoded without errors. If it is false, a value may be empty
	// only because of an error that the decoder has already reported.
	Decoded bool

	isPassive bool // the current step has that trait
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
	marks       map[string]bool // names of mark steps
	state       map[any]any     // see State
	atEnd       []func()        // see AtEnd
	checks      int
	stateChecks int // checks of anything but a worker's output
}

func newPlan(s *Scenario, decoded bool, firstPass *planResult) *Plan {
	return &Plan{
		Scenario: s, System: s.System, Decoded: decoded, problems: &problemList{}, warnings: &problemList{},
		result: newPlanResult(), firstPass: firstPass, workers: map[string]*Worker{}, held: map[fault.Address]bool{},
		namedChecks: map[string]bool{}, marks: map[string]bool{}, state: map[any]any{},
	}
}

// validate reports the errors that the decoder can't find. If the file could not be decoded as a whole, it omits
// errors that may only follow from that.
func (s *Scenario) validate(problems *problemList, decoded bool) {
	for _, script := range s.Services.Entries {
		call, known := s.System.Call(script.Name)
		if !known {
			problems.addf(script.At, "%s", yaml.Unknown("call", script.Name, s.System.CallNames()))
		} else if decoded {
			problems.add(ValidateScript(call, script.Value))
		}
	}
	s.Clock.validate(problems)
	problems.add(s.plan(decoded))
}

// Prepare plans the steps of a scenario that lostreply generated. It ignores validation errors.
func (s *Scenario) Prepare() { s.plan(false) }

// plan plans the steps, and returns their errors. If a worker is scheduled, it makes a second pass over the steps. The
// step that starts the worker must know about the schedule, which comes only in a later step.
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
	p.PlanSteps(p.Scenario.Steps)
	for _, step := range p.Scenario.Expect {
		if step.Action != nil && !step.Has(Reports) && step.Kind != "run" {
			p.Problemf(step.At, "expect takes only checks, notes and run; %s belongs under steps", step.Kind)
			continue
		}
		p.planStep(step)
	}
}

// PlanSteps plans steps that another step contains, as if they stood in its place.
func (p *Plan) PlanSteps(steps []Step) {
	for _, step := range steps {
		p.planStep(step)
	}
}

func (p *Plan) planStep(step Step) {
	if step.Action == nil { // the decoder has reported it
		return
	}
	p.Kind, p.isPassive = step.Kind, step.Has(Passive)
	p.validateCaptures(step)
	step.Action.Plan(p)
	p.markConcurrent(nil)
}

// finish reports the errors that are only known after all steps.
func (p *Plan) finish() {
	p.reportHeld()
	p.validateSearch()
	for _, validate := range p.atEnd {
		validate()
	}
	s := p.Scenario
	if s.Quiet > 0 && s.ClockOf().IsFrozen() {
		p.Warnf(s.At, "now() is frozen, so no row comes due during the time quiet: add an advance step")
	}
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

// reportHeld reports the breakpoints that no step has resolved.
func (p *Plan) reportHeld() {
	for _, name := range p.WorkerNames() {
		for _, breakpoint := range p.workers[name].Held {
			p.Problemf(breakpoint.At, "worker %s stays held at %s: follow this breakpoint with "+
				"release, kill or another fault", name, breakpoint.Address.Event)
		}
	}
}

// Problemf reports a validation error. The message should also say how to fix it.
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

// ValidateFact reports a problem if system.yaml has no query with this name under `facts`.
func (p *Plan) ValidateFact(name yaml.Text) {
	p.problems.mustBeOneOf("fact", name, yaml.Names(p.System.Facts))
}

// Database returns the name of the database that a step refers to. It reports an unknown database, and a missing name
// if the system has several.
func (p *Plan) Database(at yaml.Position, name yaml.Text) string {
	p.System.validateDatabaseName(p.problems, at, name)
	return p.System.DatabaseOf(name)
}

// MarkStarted records that a step starts the workers named in as, and reports the step's errors. An empty as means one
// worker, named after the program. If keepsRunning is false, the workers exit within the step.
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

// MarkExposed records that a check demonstrates the bug in the scenario's variant.
func (p *Plan) MarkExposed() { p.result.exposes = true }

// MarkCrashed records that a step crashes or restarts the server of a store. Standby is true if a second server must be
// there to take over.
func (p *Plan) MarkCrashed(database string, standby bool) {
	p.result.servers[database] = p.result.servers[database] || standby
}

// MarkLagging records that a step lets the replica of a database lag, which needs a second server.
func (p *Plan) MarkLagging(database string) {
	p.MarkCrashed(database, true)
	p.result.lagging = append(p.result.lagging, database)
}

// NameCheck records the name of a check. Later checks can compare with its value.
func (p *Plan) NameCheck(at yaml.Position, name string) {
	if p.namedChecks[name] {
		p.Problemf(at, "a second check is called %q", name)
	}
	p.namedChecks[name] = true
}

// AddMark records the name of a `mark` step.
func (p *Plan) AddMark(name string) { p.marks[name] = true }

// HasMark reports whether an earlier `mark` step has this name.
func (p *Plan) HasMark(name string) bool { return p.marks[name] }

// NeedsEffects records that a check reads the effects in the stores.
func (p *Plan) NeedsEffects() { p.result.readsEffects = true }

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

// LastBreakpoint returns the latest breakpoint of the steps that have been planned so far, or nil.
func (p *Plan) LastBreakpoint() *Breakpoint {
	if len(p.result.breakpoints) == 0 {
		return nil
	}
	return p.result.breakpoints[len(p.result.breakpoints)-1]
}

// Breakpoint is an event that a step holds. All breakpoints are set before the first worker starts.
type Breakpoint struct {
	At      yaml.Position
	Address fault.Address
	// Rivals are the addresses of the same event for the other workers in a race. The event that comes first is held.
	// If it is a rival's, that worker swaps names with the worker in Address.
	Rivals []fault.Address
	// OnlyDelays is true if a `release` step ends the hold, so that the event is late but not lost.
	OnlyDelays bool
}

// AddBreakpoint adds a breakpoint for an event of a started worker. With several names, the workers race for it. The
// address needs no worker: AddBreakpoint fills that in. After an error, such as a second breakpoint for the same event,
// it reports the error and returns nil.
func (p *Plan) AddBreakpoint(at yaml.Position, names Names, address fault.Address) *Breakpoint {
	if len(names) > 1 && !p.markRace(names) {
		return nil
	}
	breakpoint := &Breakpoint{At: at}
	for _, name := range names {
		worker := p.startedWorker(name)
		if worker == nil {
			return nil
		}
		address.Worker, address.Incarnation = name.Value, worker.Incarnation
		breakpoint.Rivals = append(breakpoint.Rivals, address)
	}
	breakpoint.Address, breakpoint.Rivals = breakpoint.Rivals[0], breakpoint.Rivals[1:]
	worker := p.workers[names[0].Value]
	if p.held[breakpoint.Address] {
		remedy := "give nth"
		if address.Empty {
			remedy = "one breakpoint is enough"
		}
		p.Problemf(at, "%s is held twice: %s", breakpoint.Address, remedy)
		return nil
	}
	p.held[breakpoint.Address] = true
	p.result.breakpoints = append(p.result.breakpoints, breakpoint)
	worker.Held = append(worker.Held, breakpoint)
	worker.breakpoints++
	if address.Event != history.ExitName {
		worker.explained = true
	}
	return breakpoint
}

// markRace records that the named workers compete for one breakpoint. The first to reach it takes the first name, so
// they must be interchangeable. If they are not, markRace reports a problem and returns false.
func (p *Plan) markRace(names Names) bool {
	first := p.workers[names[0].Value]
	for i, name := range names {
		worker := p.workers[name.Value]
		switch {
		case worker == nil:
			p.startedWorker(name) // reports it
			return false
		case slices.Contains(names[:i].Values(), name.Value):
			p.Problemf(name.At, "worker %s is named twice", name.Value)
			return false
		case worker.at != first.at:
			p.Problemf(name.At, "workers %s and %s may differ, so they can't swap names: start them in one "+
				"step, with as: [%[1]s, %[2]s]", names[0].Value, name.Value)
			return false
		case worker.actedOn:
			p.Problemf(name.At, "this breakpoint decides which worker is %[1]s, but an earlier step names "+
				"%[1]s already: put this breakpoint first, or hold one worker by its name", name.Value)
			return false
		}
		worker.raced = true
	}
	return true
}

// IsHeld reports whether an event of a worker is held, and no step has released or dropped it yet.
func (p *Plan) IsHeld(name, event yaml.Text) bool {
	worker := p.workers[name.Value]
	return worker != nil && slices.ContainsFunc(worker.Held, func(breakpoint *Breakpoint) bool {
		return breakpoint.Address.Event == event.Value
	})
}

// TakeBreakpoint returns the breakpoint that a step applies to, and removes it from the worker's Held: only one step
// can apply to a breakpoint. If event is empty, the worker must have exactly one. If no breakpoint fits, or several do,
// TakeBreakpoint reports that and returns nil.
func (p *Plan) TakeBreakpoint(at yaml.Position, name, event yaml.Text) *Breakpoint {
	worker := p.startedWorker(name)
	if worker == nil {
		return nil
	}
	var matching []int
	for i, breakpoint := range worker.Held {
		if event.Value == "" || event.Value == breakpoint.Address.Event {
			matching = append(matching, i)
		}
	}
	switch {
	case len(matching) == 0 && event.Value != "":
		p.Problemf(at, "worker %s is not held at %s: put a breakpoint before this fault", name.Value, event.Value)
		return nil
	case len(matching) == 0:
		p.Problemf(at, "worker %s is not held: put a breakpoint before this fault", name.Value)
		return nil
	case len(matching) > 1:
		p.Problemf(at, "worker %s is held %d times: choose one with event", name.Value, len(matching))
		return nil
	}
	breakpoint := worker.Held[matching[0]]
	worker.Held = slices.Delete(worker.Held, matching[0], matching[0]+1)
	return breakpoint
}

// Worker is the statically known state of one start of a worker, at the step that is being planned.
type Worker struct {
	history.WorkerID
	Program string
	// Alive is true while the worker may still be running.
	Alive bool
	// Stopped is true after SIGSTOP.
	Stopped bool
	// ExitReleased is true if the worker's exit was held and released. It has exited, but a step can still wait for it.
	ExitReleased bool
	// Scheduled is true if `schedule` steps control the worker.
	Scheduled bool
	// ExitChecked is true if a step checks the worker's exit status.
	ExitChecked bool
	// Held lists the worker's breakpoints whose events no step has released or dropped yet.
	Held []*Breakpoint
	// Printed lists the substrings of the worker's output that steps have waited for.
	Printed []string
	// Grace is the grace period after SIGTERM. It is 0 if the worker got none.
	Grace time.Duration

	at           yaml.Position // of the step that starts it
	actedOn      bool          // a step has done something to it
	raced        bool          // it races with others for a breakpoint
	restarted    bool          // it has a later incarnation
	concurrent   bool          // it ran concurrently with another worker
	breakpoints  int           // the number of all its breakpoints
	expectedExit *ExpectedExit // nil if it must end with 0
	explained    bool          // a step expects its output or holds a query or call; see UnexplainedExit
	inContainer  bool          // it must be the first process of a container; see MarkSignalled
	lastSchedule yaml.Position // of the last schedule step that names it, unless it is killed later
}

// RunsFreely reports whether the worker runs, and is not held, stopped or scheduled.
func (w *Worker) RunsFreely() bool {
	return w.Alive && !w.Stopped && !w.ExitReleased && !w.Scheduled && len(w.Held) == 0
}

// start records that a step starts or restarts a worker.
func (p *Plan) start(at yaml.Position, name yaml.Text, program string, keepsRunning bool) {
	id := history.WorkerID{Worker: name.Value, Incarnation: 1}
	if earlier := p.workers[name.Value]; earlier != nil {
		if earlier.Alive && !earlier.ExitReleased && !earlier.ExitChecked {
			p.Problemf(name.At, "worker %s may still be running: wait for it or kill it before it "+
				"starts again", name.Value)
		}
		earlier.restarted = true
		id.Incarnation = earlier.Incarnation + 1
	}
	worker := &Worker{
		WorkerID: id, Program: program, Alive: keepsRunning, Scheduled: p.firstPass.worker(id).Scheduled, at: at,
	}
	p.workers[name.Value] = worker
	p.result.incarnations = append(p.result.incarnations, worker)
}

// markConcurrent marks the workers that run freely at the same time, because the order of their events can differ from
// run to run. It includes startedTogether, the workers that one step has just started.
func (p *Plan) markConcurrent(startedTogether []string) {
	var free []*Worker
	for _, worker := range p.result.incarnations {
		runs := worker.Alive && !worker.Stopped && len(worker.Held) == 0
		runs = runs || slices.Contains(startedTogether, worker.Worker)
		if !worker.restarted && !worker.Scheduled && runs {
			free = append(free, worker)
		}
	}
	if len(free) < 2 {
		return
	}
	for _, worker := range free {
		worker.concurrent = true
	}
}

// MarkOverlapping records that the worker serves several requests at once. Unless it is held, the order of its events
// can then differ from run to run.
func (w *Worker) MarkOverlapping() { w.concurrent = true }

// WorkerNames returns the sorted names of the workers that earlier steps have started.
func (p *Plan) WorkerNames() []string { return slices.Sorted(maps.Keys(p.workers)) }

// Worker returns the latest incarnation of a worker, or nil if no earlier step has started it.
func (p *Plan) Worker(name string) *Worker { return p.workers[name] }

// startedWorker is like Worker, but reports a worker that no earlier step has started.
func (p *Plan) startedWorker(name yaml.Text) *Worker {
	worker := p.workers[name.Value]
	if worker == nil && !p.undecodedStart {
		p.Problemf(name.At, "%s (started before this step)", yaml.Unknown("worker", name.Value, p.WorkerNames()))
	}
	if worker != nil {
		worker.actedOn = worker.actedOn || !p.isPassive
	}
	return worker
}

// LiveWorker returns the named worker if it may still be running. Otherwise it reports a problem and returns nil.
func (p *Plan) LiveWorker(name yaml.Text) *Worker {
	worker := p.startedWorker(name)
	if worker != nil && !worker.Alive {
		p.Problemf(name.At, "worker %s has already ended", name.Value)
		return nil
	}
	return worker
}

// RunnableWorker is like LiveWorker, but also reports a problem if the worker is stopped.
func (p *Plan) RunnableWorker(name yaml.Text) *Worker {
	worker := p.LiveWorker(name)
	if worker != nil && worker.Stopped {
		p.Problemf(name.At, "worker %s is stopped: continue it first", name.Value)
	}
	return worker
}

// MustNotBeScheduled reports a problem if a `schedule` step controls the worker, because the current step can't release
// its events then.
func (p *Plan) MustNotBeScheduled(name yaml.Text) {
	if worker := p.workers[name.Value]; worker != nil && worker.Scheduled && worker.Alive {
		p.Problemf(name.At, "worker %s is scheduled, so %s can't act on it: use the schedule's "+
			"order, or kill", name.Value, p.Kind)
	}
}

// MarkSignalled records that a worker gets a signal that it can handle. A signal has other effects on the first process
// of a container. So lostreply runs the worker as such a process, unless its program has `container: false`.
func (p *Plan) MarkSignalled(name yaml.Text) {
	worker := p.workers[name.Value]
	if worker == nil {
		return
	}
	if program, _ := yaml.Get(p.System.Programs, worker.Program); program.Container == nil || *program.Container {
		for _, other := range p.result.incarnations { // after a race, any of the racing workers may have this name
			other.inContainer = other.inContainer || other == worker || worker.raced && other.at == worker.at
		}
	}
}

// MarkScheduled records that the schedule step at this position names a worker.
func (p *Plan) MarkScheduled(name string, at yaml.Position) {
	if worker := p.workers[name]; worker != nil {
		worker.Scheduled, worker.lastSchedule = true, at
	}
}

// EndsAt reports whether a worker must end in the schedule step at this position: no later one names it, and no step
// kills it.
func (p *Plan) EndsAt(name string, at yaml.Position) bool {
	worker := p.workers[name]
	return worker != nil && p.firstPass.worker(worker.WorkerID).lastSchedule == at
}

// MarkKilled records that a worker was killed, so no schedule step has to let it end.
func (p *Plan) MarkKilled(name string) {
	if worker := p.workers[name]; worker != nil {
		worker.Held, worker.Alive, worker.Stopped = nil, false, false
		worker.lastSchedule = yaml.Position{}
	}
}

// Databases returns the names of the databases that a started worker uses.
func (p *Plan) Databases(worker yaml.Text) []string {
	planned := p.workers[worker.Value]
	if planned == nil {
		return nil
	}
	if program, _ := yaml.Get(p.System.Programs, planned.Program); program.Databases != nil {
		return Names(*program.Databases).Values()
	}
	return yaml.Names(p.System.Databases)
}

// ValidateReachable reports an event in a database that the worker's program does not use. Such an event never comes.
func (p *Plan) ValidateReachable(worker, event yaml.Text) {
	planned := p.workers[worker.Value]
	if planned == nil {
		return
	}
	uses := p.Databases(worker)
	named, isNamed := yaml.Get(p.System.Events, event.Value)
	database := p.System.DatabaseOf(named.Database)
	switch {
	case event.Value == history.CommitName && len(uses) == 0:
		p.Problemf(event.At, "worker %s has no commit: its program %s uses no database",
			worker.Value, planned.Program)
	case isNamed && database != "" && !slices.Contains(uses, database):
		p.Problemf(event.At, "event %s belongs to database %s, which the program %s of worker "+
			"%s does not use", event.Value, database, planned.Program, worker.Value)
	}
}

// ExpectedExit is an error status that a step expects a worker to end with.
type ExpectedExit struct {
	At     yaml.Position // of the step
	Status int           // not 0
}

// ExpectExit records that the workers must exit with a nonzero status; it ignores 0. In a scenario for a deliberately
// buggy build, that status counts as proof that the bug was in effect.
func (p *Plan) ExpectExit(at yaml.Position, status int, workers Names) {
	if status == 0 {
		return
	}
	p.result.expectsError = true
	for _, name := range workers {
		if worker := p.workers[name.Value]; worker != nil && worker.expectedExit == nil {
			worker.expectedExit = &ExpectedExit{At: at, Status: status}
		}
	}
}

// ExpectOutput records that a step expects workers to print a string. If one ends with an error, the text shows why.
func (p *Plan) ExpectOutput(workers Names) {
	for _, name := range workers {
		if worker := p.workers[name.Value]; worker != nil {
			worker.explained = true
		}
	}
}

// UnexplainedExit returns the nonzero exit status expected of a worker if no step confirms why it fails, so that a mere
// startup failure could pass. found is false if no such status is expected, or if a step checks the worker's output or
// holds one of its queries or calls.
func (s *Scenario) UnexplainedExit(id history.WorkerID) (expected ExpectedExit, found bool) {
	worker := s.planned.worker(id)
	if worker.expectedExit == nil || worker.explained {
		return ExpectedExit{}, false
	}
	return *worker.expectedExit, true
}

// planResult is the information collected while validating the steps, such as the workers and breakpoints, that is
// needed to run the scenario.
type planResult struct {
	incarnations []*Worker // every incarnation of every worker, in the order of the steps that start them
	breakpoints  []*Breakpoint
	programs     map[string]bool
	events       map[string]bool // that a step names
	injects      bool            // see Scenario.Injects
	captures     []string        // the names of the captured values
	faults       []InjectedFault
	lagging      []string        // databases whose standby serves as their replica
	readsEffects bool            // see Scenario.ReadsEffects
	servers      map[string]bool // databases whose server no other scenario may share; true if they have a standby

	// A negative control needs one of these two, to show that its variant was in effect.
	exposes      bool // a check has the key exposes
	expectsError bool // a step expects an exit status other than 0
}

func newPlanResult() *planResult {
	return &planResult{programs: map[string]bool{}, events: map[string]bool{}, servers: map[string]bool{}}
}

// worker returns an incarnation of a worker, or an empty Worker if no step starts it.
func (r *planResult) worker(id history.WorkerID) Worker {
	for _, worker := range r.incarnations {
		if worker.WorkerID == id {
			return *worker
		}
	}
	return Worker{}
}

// WorkerIDs returns every incarnation of every worker, in the order of the steps that start them.
func (s *Scenario) WorkerIDs() []history.WorkerID {
	incarnations := make([]history.WorkerID, len(s.planned.incarnations))
	for i, worker := range s.planned.incarnations {
		incarnations[i] = worker.WorkerID
	}
	return incarnations
}

// Breakpoints returns all breakpoints of the scenario, in the order of its steps.
func (s *Scenario) Breakpoints() []*Breakpoint { return s.planned.breakpoints }

// ReadsEffects reports whether a step reads the effects in a store.
func (s *Scenario) ReadsEffects() bool {
	settles := slices.ContainsFunc(s.Steps, func(step Step) bool { return step.Kind == "settle" })
	return s.planned.readsEffects || settles || s.Faults != nil
}

// Uses reports whether a step names the event.
func (s *Scenario) Uses(event string) bool { return s.planned.events[event] }

// Labels returns the events that steps name by their label, such as "update orders".
func (s *Scenario) Labels() []string {
	var labels []string
	for _, event := range slices.Sorted(maps.Keys(s.planned.events)) {
		if s.System.isLabel(event) {
			labels = append(labels, event)
		}
	}
	return labels
}

// IsScheduled reports whether `schedule` steps control this incarnation of a worker.
func (s *Scenario) IsScheduled(id history.WorkerID) bool { return s.planned.worker(id).Scheduled }

// RunsInContainer reports whether this incarnation of a worker must be the first process of a container, because it
// gets a signal.
func (s *Scenario) RunsInContainer(id history.WorkerID) bool { return s.planned.worker(id).inContainer }

// NeedsContainer reports whether any worker must be the first process of a container.
func (s *Scenario) NeedsContainer() bool {
	return slices.ContainsFunc(s.planned.incarnations, func(worker *Worker) bool { return worker.inContainer })
}

// Competes reports whether this incarnation of a worker runs concurrently with others without a breakpoint, or races
// them for one. The order of its events is not deterministic then.
func (s *Scenario) Competes(id history.WorkerID) bool {
	worker := s.planned.worker(id)
	return worker.concurrent && worker.breakpoints == 0 || worker.raced
}

// MayFail reports whether this incarnation of a worker may end with an error: a step checks or causes its end, or the
// worker is restarted.
func (s *Scenario) MayFail(id history.WorkerID) bool {
	worker := s.planned.worker(id)
	return !worker.Alive || worker.ExitReleased || worker.ExitChecked || worker.Grace > 0 || worker.restarted
}

// Crashes reports whether a step crashes or restarts the server of this store.
func (s *Scenario) Crashes(store string) bool {
	_, crashes := s.planned.servers[store]
	return crashes
}

// CrashesAnyStore reports whether a step crashes or restarts any server.
func (s *Scenario) CrashesAnyStore() bool { return len(s.planned.servers) > 0 }

// HasStandby reports whether a step lets the standby of this database take over.
func (s *Scenario) HasStandby(database string) bool { return s.planned.servers[database] }

// Lags reports whether a step lets the replica of this database lag.
func (s *Scenario) Lags(database string) bool { return slices.Contains(s.planned.lagging, database) }

// ProgramsUsed returns the sorted names of the programs that the scenario starts, including sidecars and those that
// set up databases.
func (s *Scenario) ProgramsUsed() []string {
	used := maps.Clone(s.planned.programs)
	for _, program := range s.System.Programs.Entries {
		if program.Value.Sidecar {
			used[program.Name] = true
		}
	}
	for _, program := range s.System.SetupPrograms() {
		used[program] = true
	}
	return slices.Sorted(maps.Keys(used))
}
