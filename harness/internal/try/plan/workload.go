package plan

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Workload is the steps of a searching scenario, in the form in which all its runs execute them. Unlike the steps of a
// fault, each of them has a position in the file.
type Workload struct {
	scenario *scenario.Scenario
	steps    []scenario.Step
	races    []race
	// begins is the index of the first step that gets faults.
	begins int
	// isReversed is true if the sides of its only race are in the opposite order from the file.
	isReversed bool
}

// race is a `concurrently` step. Each side is the index of its step, which a wait for quiescence follows.
type race struct {
	at            yaml.Position
	first, second int
	isSymmetric   bool // the sides are equal, so their order makes no difference
}

// exactSteps are the steps that place a fault by hand. They rely on the exact state of a worker, which an earlier fault
// would change.
var exactSteps = []string{
	"blackhole", "breakpoint", "continue", "delay", "fail", "kill", "postpone", "refuse", "release", "schedule",
	"sever", "signal", "stop", "takeover", "terminate",
}

// inputSteps are the steps that give the programs work.
var inputSteps = []string{"concurrently", "run", "send", "sql", history.StripeStep}

// WorkloadOf returns the workload of a valid searching scenario.
func WorkloadOf(s *scenario.Scenario) *Workload {
	w := &Workload{scenario: s}
	isSince := func(each scenario.Step) bool {
		mark, isMark := each.Action.(*step.Mark)
		return isMark && mark.As.Value == s.Faults.Since.Value
	}
	firstSearched := 0
	for i, each := range s.Steps {
		if slices.Contains(exactSteps, each.Kind) || isSince(each) {
			firstSearched = i + 1
		}
	}
	for i, each := range s.Steps {
		// Otherwise the step races with what the programs still do, such as the first poll after their start, and the
		// numbers of their events differ from run to run.
		mayRace := slices.Contains(inputSteps, each.Kind) || each.Kind == "start" || each.Kind == history.MarkStep
		if mayRace && !skipsHours(each) && i >= firstSearched || isSince(each) {
			w.addWait(&step.Wait{Rest: true, Quiet: step.BriefQuiet}, each.At)
		}
		if skipsHours(each) && i >= firstSearched { // lets the pending webhooks arrive
			w.addWait(&step.Wait{Rest: true, Quiet: step.FirstQuiet}, each.At)
		}
		if i == step.FinalChecksStart(s.Steps) {
			w.addWait(&step.Wait{Rest: true}, each.At)
		}
		if both, isRace := each.Action.(*step.Concurrently); isRace {
			w.addRace(both)
		} else {
			w.steps = append(w.steps, each)
		}
		if i < firstSearched {
			w.begins = len(w.steps)
		}
	}
	return w
}

// skipsHours reports whether a step moves the clock so far that a fault before it must have ended.
func skipsHours(s scenario.Step) bool {
	advance, isAdvance := s.Action.(*step.Advance)
	return s.Kind == history.StripeStep || isAdvance && advance.By > time.Hour
}

// addWait appends a wait for quiescence, unless nothing runs yet or the last step is such a wait.
func (w *Workload) addWait(wait *step.Wait, at yaml.Position) {
	if !slices.ContainsFunc(w.steps, func(each scenario.Step) bool { return each.Kind == "start" }) {
		return
	}
	if last, isWait := w.steps[len(w.steps)-1].Action.(*step.Wait); isWait && last.Rest && len(last.Worker) == 0 {
		if last.Quiet == 0 || wait.Quiet > 0 && last.Quiet >= wait.Quiet {
			return
		}
	}
	wait.At = at
	w.steps = append(w.steps, scenario.Step{At: at, Kind: "wait", Action: wait})
}

// addRace appends the sides of a `concurrently` step one after the other.
func (w *Workload) addRace(both *step.Concurrently) {
	first, second := both.Sides[0], both.Sides[1]
	r := race{at: both.At, first: len(w.steps), second: len(w.steps) + 2}
	r.isSymmetric = yaml.Print(yaml.Encode(first)) == yaml.Print(yaml.Encode(second))
	if run, isRun := second.Action.(*step.Run); isRun && first.Kind == second.Kind {
		if name := NameOf(step.StartOf(run)); name == NameOf(step.StartOf(first.Action)) {
			renamed := *run
			renamed.As = scenario.Names{text(w.unusedName(name))}
			second.Action = &renamed
		}
	}
	for _, side := range []scenario.Step{first, second} {
		wait := &step.Wait{At: side.At, Rest: true, Quiet: w.quietOfSides()}
		w.steps = append(w.steps, side, scenario.Step{At: side.At, Kind: "wait", Action: wait})
	}
	w.races = append(w.races, r)
}

// quietOfSides returns the quiet period after which the background work of a side counts as finished.
func (w *Workload) quietOfSides() time.Duration { return cmp.Or(w.scenario.Quiet, step.FirstQuiet) }

// unusedName returns a name for a further instance of a worker, such as "mailer-2".
func (w *Workload) unusedName(worker string) string {
	var taken []string
	for _, id := range w.scenario.WorkerIDs() {
		taken = append(taken, id.Worker)
	}
	for _, start := range workersOf(w.steps) {
		taken = append(taken, NameOf(start))
	}
	for n := 2; ; n++ {
		if name := fmt.Sprint(worker, "-", n); !slices.Contains(taken, name) {
			return name
		}
	}
}

// Reversals returns a copy of the workload for each `concurrently` step, with its sides in the opposite order. Only
// such a run shows what the second side does when it comes first.
func (w *Workload) Reversals() (all []*Workload) {
	for _, r := range w.races {
		if r.isSymmetric || r.first < w.begins {
			continue
		}
		reversed := *w
		reversed.steps, reversed.races, reversed.isReversed = slices.Clone(w.steps), []race{r}, true
		reversed.steps[r.first], reversed.steps[r.second] = w.steps[r.second], w.steps[r.first]
		all = append(all, &reversed)
	}
	return all
}

// workersOf returns a start step for each worker that the steps start or run.
func workersOf(steps []scenario.Step) (workers []*step.Start) {
	for _, each := range steps {
		start := step.StartOf(each.Action)
		if start == nil {
			continue
		}
		for _, name := range start.As.Or(start.Program) {
			workers = slices.DeleteFunc(workers, func(other *step.Start) bool { return NameOf(other) == name.Value })
			workers = append(workers, &step.Start{Program: start.Program, As: scenario.Names{name}, Args: start.Args})
		}
	}
	return workers
}

// supervised returns the workers to restart after the given steps of a workload. A daemon is restarted whenever it has
// exited. A job, whose end a step waits for, is restarted only if it has failed.
func supervised(steps []scenario.Step) (daemons, jobs scenario.Names) {
	move := func(names scenario.Names, to *scenario.Names) {
		for _, name := range names {
			isSame := func(other yaml.Text) bool { return other.Value == name.Value }
			daemons, jobs = slices.DeleteFunc(daemons, isSame), slices.DeleteFunc(jobs, isSame)
			*to = append(*to, text(name.Value))
		}
	}
	for _, each := range slices.DeleteFunc(slices.Clone(steps), isOfFault) {
		switch action := each.Action.(type) {
		case *step.Start:
			move(action.As.Or(action.Program), &daemons)
		case *step.Run:
			move(action.As.Or(action.Program), &jobs)
		case *step.Wait:
			if action.WaitsForEnd() {
				move(action.Worker, &jobs)
			}
		case *step.Kill:
			if action.Final {
				move(scenario.Names{action.Worker}, new(scenario.Names))
			}
		}
	}
	return daemons, jobs
}

// isOfFault reports whether the planner has added a step to a workload.
func isOfFault(s scenario.Step) bool { return s.At == yaml.Position{} }

// rivalsOf returns the workers that compete with the named one for work, so that chance decides which of them gets to
// an injection point. They come from one `start` step, and no other step tells them apart.
func (w *Workload) rivalsOf(worker string) scenario.Names {
	var names scenario.Names
	for _, each := range w.steps {
		if start, isStart := each.Action.(*step.Start); isStart && slices.Contains(start.As.Values(), worker) {
			if names != nil {
				return nil
			}
			names = start.As
		}
	}
	tellsApart := func(each scenario.Step) bool {
		action, hasWorker := each.Action.(step.WithWorker)
		return slices.Contains(exactSteps, each.Kind) ||
			hasWorker && slices.Contains(names.Values(), action.TargetWorker())
	}
	if slices.ContainsFunc(w.steps, tellsApart) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(names), func(name yaml.Text) bool { return name.Value == worker })
}

func (w *Workload) job() Job {
	job := Job{Name: Unnamed, Noun: "job", steps: w.steps, Workers: workersOf(w.steps), workload: w}
	if len(w.scenario.System.Databases.Entries) > 1 {
		job.Database = yaml.Names(w.scenario.System.Databases)[0] // makes the breakpoint at a first commit explicit
	}
	return job
}

// Baseline returns the steps of the run without a fault.
func (w *Workload) Baseline() []scenario.Step {
	s := &Script{Job: w.job()}
	s.Open(1)
	return s.toHorizon()
}

// Reversal returns the fault that runs the sides in the order of this workload, which must be one of Reversals.
func (w *Workload) Reversal() Planned {
	return Planned{
		Fault: reversedSides.withTraits(), Point: Point{Operation: &history.Operation{}},
		of: &Plan{Job: w.job()},
	}
}

// WithoutInjection returns the history of a run of Reversal, as if the file had the sides in that order.
func (w *Workload) WithoutInjection(h history.History) history.History {
	h.Steps = slices.DeleteFunc(slices.Clone(h.Steps), func(s history.Step) bool { return s.Kind == "inject" })
	return h
}

// SearchSteps returns the steps of the run of a search that injects this fault.
func (p Planned) SearchSteps() []scenario.Step {
	s := &Script{Job: p.of.Job, window: p.window, SlowFor: p.slowFor}
	p.Write(s, string(p.Phase))
	s.addAll(s.later)
	s.awaitResponses()
	s.Steps, s.later = inInjectSteps(s.Steps, p), nil
	return s.toHorizon()
}

// awaitResponses appends a wait for each request that no step waits for, because only a wait retries it. It leaves out
// those before a fault that a step places.
func (s *Script) awaitResponses() {
	for _, each := range s.Job.steps[s.Job.workload.begins:] {
		send, isSend := each.Action.(*step.Send)
		if !isSend || send.As.Value == "" {
			continue
		}
		isPending := false
		for _, other := range s.Steps {
			if wait, isWait := other.Action.(*step.Wait); isWait && wait.Reply.Value == send.As.Value {
				isPending = false
			} else if other.Kind == "send" && other.At == each.At {
				isPending = true
			}
		}
		if isPending {
			s.Steps = append(
				s.Steps,
				scenario.Step{At: each.At, Kind: "wait", Action: &step.Wait{At: each.At, Reply: send.As}},
			)
		}
	}
}

// toHorizon appends the step with which every run of a search ends, and returns all steps.
func (s *Script) toHorizon() []scenario.Step {
	search := s.Job.workload.scenario
	end := &step.Settle{Horizon: search.HorizonOf()}
	end.At = search.Faults.At
	end.Worker, end.Jobs = supervised(s.Steps)
	return append(s.Steps, scenario.Step{At: end.At, Kind: "settle", Action: end})
}

// inInjectSteps moves the steps of a fault into `inject` steps. A breakpoint always begins a new one. A mark begins
// none, because the fault has not begun there.
func inInjectSteps(steps []scenario.Step, p Planned) (all []scenario.Step) {
	at := p.of.Job.workload.scenario.Faults.At
	var open *step.Inject
	for _, each := range steps {
		if !isOfFault(each) {
			all, open = append(all, each), nil
			continue
		}
		each.At = at
		if each.Kind == history.MarkStep && open == nil {
			all = append(all, each)
			continue
		}
		if open == nil || each.Kind == "breakpoint" {
			open = &step.Inject{At: at, Kind: text(p.Name)}
			all = append(all, scenario.Step{At: at, Kind: "inject", Action: open})
		}
		if each.Kind == "breakpoint" && p.Incarnation > 1 {
			open.Incarnation = p.Incarnation
		}
		if each.Kind != "inject" { // see Script.changeWorkload
			open.Steps = append(open.Steps, each)
		}
	}
	return all
}

// window is a range of a workload's steps. A fault that holds no operation, such as late webhooks, begins before the
// step at index from, and ends before the step at index to.
type window struct{ from, to int }

// changeWorkload adds an empty `inject` step, for a fault that only changes the order or number of the next steps.
func (s *Script) changeWorkload() { s.Add("inject", &step.Inject{}) }

// openUpTo appends the workload's steps before the given index, and leaves the others for later.
func (s *Script) openUpTo(index int) {
	s.addAll(s.Job.steps[:index])
	s.later = slices.Clone(s.Job.steps[index:])
}

// begin starts a `send` or `run` step of the workload now, without waiting for it. In its place among the later steps,
// the run then only waits for its end.
func (s *Script) begin(index int) {
	at := index - (len(s.Job.steps) - len(s.later))
	own := s.later[at]
	wait := &step.Wait{At: own.At}
	switch action := own.Action.(type) {
	case *step.Send:
		named := *action
		named.As = text(cmp.Or(action.As.Value, fmt.Sprint("line-", own.At.Line)))
		wait.Reply = named.As
		s.Add("send", &named)
	case *step.Run:
		start := step.StartOf(action)
		start.Early, wait.Worker, wait.Exit = true, start.As.Or(start.Program), action.Exit
		s.Add("start", start)
	}
	s.later[at] = scenario.Step{At: own.At, Kind: "wait", Action: wait}
}
