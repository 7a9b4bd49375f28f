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

// script builds the steps of one run of a search.
type script struct {
	of     *Workload
	window window // the steps that open adds, and where the fault begins
	steps  []scenario.Step
	later  []scenario.Step // the workload's remaining steps, to be added after the fault
	furtherRun
	secondServer yaml.Text // the instance that takes the next request in place of the held one, if any
}

// furtherRun modifies the steps of a fault whose first run has not decided its outcome.
type furtherRun struct {
	shorterHold time.Duration // see Planned.Again
	// misses counts the earlier runs that have missed the point, and shortenings those in which a side has timed out.
	misses, shortenings int
}

func newScript(w *Workload, around window) *script { return &script{of: w, window: around} }

func text(value string) yaml.Text { return yaml.Text{Value: value} }

// open appends the workload's steps up to the end of the window, and leaves the others for later.
func (s *script) open() { s.openUpTo(cmp.Or(s.window.to, len(s.of.steps))) }

// insertFirst inserts a step where the window begins.
func (s *script) insertFirst(kind string, action scenario.Action) {
	s.steps = slices.Insert(s.steps, s.window.from, scenario.Step{Kind: kind, Action: action})
}

// openAfter appends the steps of the workload, with an extra step, such as declining the card, just before its work.
func (s *script) openAfter(kind string, action scenario.Action) {
	s.open()
	s.insertFirst(kind, action)
}

// nameOf returns the name of the worker that a step starts.
func nameOf(start *step.Start) string { return start.As.Or(start.Program)[0].Value }

// add appends a step with a copy of action.
func (s *script) add(kind string, action scenario.Action) {
	s.steps = append(s.steps, scenario.Step{Kind: kind, Action: action}.Clone())
}

// addAll appends a copy of each step.
func (s *script) addAll(steps []scenario.Step) {
	for _, each := range steps {
		s.steps = append(s.steps, each.Clone())
	}
}

// awaitQuiescence appends a step that waits until the workers are quiescent, unless the last step is already a wait.
func (s *script) awaitQuiescence() {
	if last := len(s.steps) - 1; last < 0 || s.steps[last].Kind != "wait" || s.steps[last].IsOfWorkload {
		s.add("wait", &step.Wait{Rest: true, Quiet: step.FirstQuiet})
	}
}

// skip appends a step that skips some time, without pausing the work of the programs that run.
func (s *script) skip(length time.Duration) {
	s.add("advance", &step.Advance{By: length, Coarse: true})
}

// waitBriefly adds a step that lets the programs finish all work that is not blocked by the held event.
func (s *script) waitBriefly() { s.add("wait", &step.Wait{Rest: true, Quiet: briefWait}) }

// drain adds a step that waits for in-flight operations, so that the next step does not race with them.
func (s *script) drain() { s.add("wait", &step.Wait{Rest: true, Quiet: step.BriefQuiet}) }

// webhooks appends a step that acts on the webhooks, such as step.Repeat.
func (s *script) webhooks(do string) { s.add("webhooks", &step.Webhooks{Action: do}) }

// settleBriefly appends a step that lets a few minutes pass, and restarts the workers that must keep running.
func (s *script) settleBriefly() {
	settle := &step.Settle{Briefly: true}
	settle.Worker, settle.Jobs = supervised(s.steps)
	s.add("settle", settle)
}

// clientOf returns the name of the worker that sends the request that caused p. It is empty for a `send` step.
func clientOf(p Point) yaml.Text {
	if p.ClientRequest.WorkerID == history.TestClient {
		return yaml.Text{}
	}
	return text(p.ClientRequest.Worker)
}

// secondOf returns an unused name for a second instance of a worker.
func (s *script) secondOf(worker string) scenario.Names {
	return scenario.Names{text(s.of.unusedName(worker))}
}

func (s *script) secondStart(worker string) *step.Start {
	started := workersOf(s.steps)
	second := *started[slices.IndexFunc(started, func(start *step.Start) bool {
		return nameOf(start) == worker
	})]
	second.As = s.secondOf(worker)
	return &second
}

// holdAt appends the workload's steps up to p, and a breakpoint. That interrupts the step during which p comes, so no
// step has to lead there. The request of a `send` step needs no breakpoint, because a fault changes the step itself.
func (s *script) holdAt(p Point, phase history.Phase) {
	s.openUpTo(p.before)
	if s.of.isReversed {
		// The planning run has retried requests and restarted workers from its first side on. p may exist only because of that.
		s.steps = slices.Insert(s.steps, s.of.races[0].first, scenario.Step{Kind: "inject", Action: &step.Inject{}})
	}
	if p.WorkerID != history.TestClient {
		s.add("breakpoint", p.breakpoint(phase))
	}
}

// Steps returns the steps of the run that injects this fault.
func (p Planned) Steps() []scenario.Step {
	s := newScript(p.workload, p.window)
	s.furtherRun = p.furtherRun
	if p.holdsPoint() {
		s.holdAt(p.Point, p.Phase)
		if p.hasSecondInstance {
			s.useSecondInstance(p.Point)
		}
	}
	p.writeActions(s)
	s.addEarlyRival(p.Point)
	s.awaitRedelivery(p.Fault)
	s.addAll(s.later)
	s.awaitResponses()
	s.retireRivals()
	s.steps = inInjectSteps(s.steps, p)
	s.later = nil
	return s.toHorizon()
}

// writeActions appends the steps that the fault table prescribes. If the fault holds its point, the script must
// end with that breakpoint.
func (p Planned) writeActions(s *script) {
	for _, each := range p.actions() {
		each.write(s, p.Point)
	}
}

// awaitResponses appends a wait for each request that no step waits for, because only a wait retries it. It leaves out
// those before a fault that a step places.
func (s *script) awaitResponses() {
	for _, each := range s.of.steps[s.of.begins:] {
		send, isSend := each.Action.(*step.Send)
		if !isSend || send.As.Value == "" {
			continue
		}
		isPending := false
		for _, other := range s.steps {
			if wait, isWait := other.Action.(*step.Wait); isWait && wait.Reply.Value == send.As.Value {
				isPending = false
			} else if other.Kind == "send" && other.At == each.At {
				isPending = true
			}
		}
		if isPending {
			s.steps = append(s.steps, waitStep(each.At, &step.Wait{At: each.At, Reply: send.As}))
		}
	}
}

// toHorizon appends the step with which every run of a search ends, and returns all steps.
func (s *script) toHorizon() []scenario.Step {
	search := s.of.scenario
	end := &step.Settle{Horizon: search.HorizonOf()}
	end.At = search.Faults.At
	end.Worker, end.Jobs = supervised(s.steps)
	return append(s.of.withFirstFault(s.steps), scenario.Step{At: end.At, Kind: "settle", Action: end})
}

// inInjectSteps moves the steps of a fault into `inject` steps. A breakpoint always begins a new one. A mark begins
// none, because the fault has not begun there.
func inInjectSteps(steps []scenario.Step, p Planned) (all []scenario.Step) {
	at := p.workload.scenario.Faults.At
	var open *step.Inject
	for _, each := range steps {
		if each.IsOfWorkload {
			all = append(all, each)
			open = nil
			continue
		}
		each.At = at
		if each.Kind == history.MarkStep && open == nil {
			all = append(all, each)
			continue
		}
		if open == nil || each.Kind == "breakpoint" {
			open = &step.Inject{At: at, Kind: text(p.Kind), Work: p.workload.workTime, IsSecond: p.workload.after != nil}
			all = append(all, scenario.Step{At: at, Kind: "inject", Action: open})
		}
		if each.Kind == "breakpoint" && p.Incarnation > 1 {
			open.Incarnation = p.Incarnation
		}
		if each.Kind != "inject" { // see script.changeWorkload
			open.Steps = append(open.Steps, each)
		}
	}
	return all
}

// window is a range of a workload's steps. A fault that holds no operation, such as late webhooks, begins before the
// step at index from, and ends before the step at index to.
type window struct{ from, to int }

// changeWorkload adds an empty `inject` step, for a fault that only changes the order or number of the next steps.
func (s *script) changeWorkload() { s.add("inject", &step.Inject{}) }

// openUpTo appends the workload's steps before the given index, and leaves the others for later.
func (s *script) openUpTo(index int) {
	s.addAll(s.of.steps[:index])
	s.later = slices.Clone(s.of.steps[index:])
}

// begin starts an input step of the workload now, without waiting for it. In its place among the later steps,
// the run then only waits for its end. A second server takes the request in place of the held one.
func (s *script) begin(index int, held Point) {
	at := index - (len(s.of.steps) - len(s.later))
	own := s.later[at]
	wait := &step.Wait{At: own.At}
	switch action := own.Action.(type) {
	case *step.Send:
		named := *action
		named.As = text(cmp.Or(action.As.Value, fmt.Sprint("step-", index+1)))
		if named.To.Value == held.Worker {
			named.To = cmp.Or(s.secondServer, named.To)
		}
		wait.Reply = named.As
		s.add("send", &named)
	case *step.Run:
		start := step.StartOf(action)
		if start.To.Value == held.Worker {
			start.To = cmp.Or(s.secondServer, start.To)
		}
		start.Early = true
		wait.Worker = start.As.Or(start.Program)
		wait.Exit = action.Exit
		s.add("start", start)
	case *step.SQL:
		early := *action
		early.Session = fmt.Sprint("step ", index+1) // both sides may be in the background
		early.Background = true
		wait.Rest = true
		wait.Quiet = step.BriefQuiet
		s.add("sql", &early)
	default:
		wait.Rest = true
		wait.Quiet = step.BriefQuiet
		s.add(own.Kind, action)
	}
	s.later[at] = waitStep(own.At, wait)
}
