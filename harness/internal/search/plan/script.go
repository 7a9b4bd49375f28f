package plan

import (
	"cmp"
	"fmt"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// script builds the steps of one run of a search. It implements planner.Workload.
type script struct {
	planner.Script
	of     *Workload
	window window // the steps that Open adds, and where the fault begins
}

func newScript(w *Workload, around window) *script {
	s := &script{of: w, window: around}
	s.Workload = s
	return s
}

func text(value string) yaml.Text { return yaml.Text{Value: value} }

func (s *script) Open() { s.openUpTo(cmp.Or(s.window.to, len(s.of.steps))) }

func (s *script) InsertFirst(kind string, action scenario.Action) {
	s.Steps = slices.Insert(s.Steps, s.window.from, scenario.Step{Kind: kind, Action: action})
}

func (s *script) Settle(settle *step.Settle) {
	s.AddAll(s.Later)
	s.Later = nil
	settle.Worker, settle.Jobs = supervised(s.Steps)
	s.Add("settle", settle)
}

func (s *script) Workers() []*step.Start { return workersOf(s.of.steps) }

func (s *script) ClientOf(p planner.Point) yaml.Text {
	if p.ClientRequest.WorkerID == history.TestClient {
		return yaml.Text{}
	}
	return text(p.ClientRequest.Worker)
}

// Disconnect allows for a response that does not wait for the held event, such as a write to an audit log. The client
// may have ended then, which has closed its connection too.
func (s *script) Disconnect(client yaml.Text) {
	s.Add("kill", &step.Kill{Target: step.Target{Worker: client}, IfRunning: true})
}

func (s *script) Dismiss(client string) {
	s.Add("kill", &step.Kill{Target: step.Target{Worker: text(client)}, Final: true})
}

// Restart and RunCronJobs leave their work to the supervisor.
func (s *script) Restart(string) {}
func (s *script) RunCronJobs()   {}

func (s *script) SecondOf(worker string) scenario.Names {
	return scenario.Names{text(s.of.unusedName(worker))}
}

// StartSecond does not wait until the worker is ready, because a standby never is.
func (s *script) StartSecond(worker string) {
	second := s.secondStart(worker)
	second.Early = true
	s.Add("start", second)
}

func (s *script) secondStart(worker string) *step.Start {
	started := workersOf(s.Steps)
	second := *started[slices.IndexFunc(started, func(start *step.Start) bool {
		return planner.NameOf(start) == worker
	})]
	second.As = s.SecondOf(worker)
	return &second
}

// holdAt appends the workload's steps up to p, and a breakpoint. That interrupts the step during which p comes, so no
// step has to lead there. The request of a `send` step needs no breakpoint, because a fault changes the step itself.
func (s *script) holdAt(p Point, phase history.Phase) {
	s.openUpTo(p.before)
	if p.WorkerID != history.TestClient {
		s.Add("breakpoint", p.breakpoint(phase, len(s.of.scenario.System.Databases.Entries) > 1))
	}
}

// Steps returns the steps of the run that injects this fault.
func (p Planned) Steps() []scenario.Step {
	s := newScript(p.workload, p.window)
	s.SlowFor, s.ShorterHold, s.ShortensHolds = p.slowFor, p.shorterHold, true
	if p.HoldsPoint() {
		s.holdAt(p.Point, p.Phase)
		if p.hasSecondInstance {
			s.startSecondServer(p.Worker)
		}
	}
	if p.inject != nil {
		p.inject(s, p)
	} else {
		p.writeActions(s)
	}
	s.AwaitRedelivery(p.Fault)
	s.AddAll(s.Later)
	s.awaitResponses()
	s.Steps, s.Later = inInjectSteps(s.Steps, p), nil
	return s.toHorizon()
}

// writeActions appends the steps that the fault table prescribes.
func (p Planned) writeActions(s *script) { p.WriteActions(&s.Script, p.Point.Point) }

// awaitResponses appends a wait for each request that no step waits for, because only a wait retries it. It leaves out
// those before a fault that a step places.
func (s *script) awaitResponses() {
	for _, each := range s.of.steps[s.of.begins:] {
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
			s.Steps = append(s.Steps, waitStep(each.At, &step.Wait{At: each.At, Reply: send.As}))
		}
	}
}

// toHorizon appends the step with which every run of a search ends, and returns all steps.
func (s *script) toHorizon() []scenario.Step {
	search := s.of.scenario
	end := &step.Settle{Horizon: search.HorizonOf()}
	end.At = search.Faults.At
	end.Worker, end.Jobs = supervised(s.Steps)
	return append(s.of.withEarlierFault(s.Steps), scenario.Step{At: end.At, Kind: "settle", Action: end})
}

// inInjectSteps moves the steps of a fault into `inject` steps. A breakpoint always begins a new one. A mark begins
// none, because the fault has not begun there.
func inInjectSteps(steps []scenario.Step, p Planned) (all []scenario.Step) {
	at := p.workload.scenario.Faults.At
	var open *step.Inject
	for _, each := range steps {
		if each.IsOfWorkload {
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
func (s *script) changeWorkload() { s.Add("inject", &step.Inject{}) }

// openUpTo appends the workload's steps before the given index, and leaves the others for later.
func (s *script) openUpTo(index int) {
	s.AddAll(s.of.steps[:index])
	s.Later = slices.Clone(s.of.steps[index:])
}

// begin starts an input step of the workload now, without waiting for it. In its place among the later steps,
// the run then only waits for its end. A second server takes the request in place of the held one.
func (s *script) begin(index int, held Point) {
	at := index - (len(s.of.steps) - len(s.Later))
	own := s.Later[at]
	wait := &step.Wait{At: own.At}
	switch action := own.Action.(type) {
	case *step.Send:
		named := *action
		named.As = text(cmp.Or(action.As.Value, fmt.Sprint("line-", own.At.Line)))
		if s.Options.SecondServer && named.To.Value == held.Worker {
			named.To = s.SecondOf(held.Worker)[0]
		}
		wait.Reply = named.As
		s.Add("send", &named)
	case *step.Run:
		start := step.StartOf(action)
		if s.Options.SecondServer && start.To.Value == held.Worker {
			start.To = s.SecondOf(held.Worker)[0]
		}
		start.Early, wait.Worker, wait.Exit = true, start.As.Or(start.Program), action.Exit
		s.Add("start", start)
	case *step.SQL:
		early := *action
		early.Session = fmt.Sprint("step ", index+1) // both sides may be in the background
		early.Background, wait.Rest, wait.Quiet = true, true, step.BriefQuiet
		s.Add("sql", &early)
	default:
		wait.Rest, wait.Quiet = true, step.BriefQuiet
		s.Add(own.Kind, action)
	}
	s.Later[at] = waitStep(own.At, wait)
}
