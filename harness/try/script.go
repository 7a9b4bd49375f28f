package try

import (
	"fmt"
	"reflect"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/step"
)

// script collects the steps of a scenario.
type script struct {
	job      job
	steps    []scenario.Step
	later    []scenario.Step // what is left of the job's steps after a fault
	thorough bool            // see step.Settle
	until    time.Duration   // the same
	extra    scenario.Names  // workers beside the job's that are started again if they end

	// These are probes, or nil. The first comes just before the job. The second comes when the job is added, if no worker
	// has started by then.
	beforeJob, afterJob []scenario.Step

	twoAtOnce bool          // the workers find two jobs when they start
	slowFor   time.Duration // see outliveLease
}

// add adds a copy of a step. Planning changes a step, so scenarios can't share one.
func (s *script) add(kind string, action scenario.Action) {
	copied := reflect.New(reflect.TypeOf(action).Elem())
	copied.Elem().Set(reflect.ValueOf(action).Elem())
	s.steps = append(s.steps, scenario.Step{Kind: kind, Action: copied.Interface().(scenario.Action)})
}

func (s *script) addAll(steps []scenario.Step) {
	for _, each := range steps {
		s.add(each.Kind, each.Action)
	}
}

// rest lets the workers do what they can do soon.
func (s *script) rest() {
	if len(s.steps) == 0 || s.steps[len(s.steps)-1].Kind != "wait" {
		s.add("wait", &step.Wait{Rest: true, Quiet: step.FirstStretch})
	}
}

func (s *script) pause(length time.Duration) {
	s.add("advance", &step.Advance{By: length, Pause: true})
}

func (s *script) startWorkers() {
	for _, worker := range s.job.workers {
		s.add("start", worker)
	}
}

// sender returns the step that starts the --job command for the nth job.
func (s *script) sender(n int) *step.Start {
	start := &step.Start{Program: text(programOfJob(s.job.name))}
	if start.Program.Value != jobProgram {
		start.As = scenario.Names{text(jobProgram)}
	}
	if n > 1 {
		start.As = scenario.Names{text(fmt.Sprint(jobProgram, "-", n))}
	}
	if n > 1 && (job{command: s.job.command}).isMarked() {
		start.Args.Set("n", yaml.Value{Data: int64(n)})
	}
	return start
}

// open adds the jobs with these numbers, and starts the workers.
func (s *script) open(jobs ...int) {
	if !s.job.requests {
		s.steps = append(s.steps, s.beforeJob...)
	}
	if s.job.steps != nil {
		s.addAll(s.job.steps)
		return
	}
	for _, n := range jobs {
		if s.addSQL(n); !s.job.requests {
			s.addSender(n, "run")
		}
	}
	if !s.job.requests && s.job.isAdded() {
		s.steps = append(s.steps, s.afterJob...)
	}
	s.startWorkers()
	if s.job.requests && len(jobs) > 0 { // a server may open further ports, or still write
		s.add("wait", &step.Wait{Rest: true, Quiet: moment})
		s.steps = append(s.steps, s.beforeJob...)
	}
	for i, n := range jobs {
		if i > 0 && s.job.requests {
			s.rest()
		}
		if s.job.requests {
			s.addSender(n, "start")
		}
	}
}

func (s *script) addSQL(n int) {
	if s.job.sql[n-1] != "" {
		s.runSQL("", s.job.sql[n-1])
	}
}

func (s *script) runSQL(session, statements string) {
	s.add("sql", &step.SQL{Database: text(s.job.database), Session: session, Run: statements})
}

// addSender runs or starts the --job command, if there is one.
func (s *script) addSender(n int, kind string) {
	switch start := s.sender(n); {
	case s.job.command == "":
	case kind == "run":
		s.add(kind, &step.Run{Program: start.Program, As: start.As, Args: start.Args})
	default:
		s.add(kind, start)
	}
}

// addJob adds the nth job, and does not wait for its sender.
func (s *script) addJob(n int) {
	s.addSQL(n)
	s.addSender(n, "start")
}

// openInTurn gives the workers two jobs as a race does, but lets them finish the first before the second.
func (s *script) openInTurn(first, second int) {
	if s.job.takesOneAtATime {
		s.open(first, second)
		return
	}
	s.open(first)
	s.rest()
	s.addJob(second)
}

// openTwo gives the workers two jobs.
func (s *script) openTwo() {
	if !s.job.once {
		s.open(1, 2)
		return
	}
	s.open(1)
	s.settle()
	s.startWorkers()
}

// holdAt adds the steps of the job up to a point, and holds the worker there.
func (s *script) holdAt(p point, phase string) {
	whole := &script{job: s.job}
	if whole.open(1); s.twoAtOnce {
		s.open(1, 2)
	} else {
		s.steps, s.later = slices.Clone(whole.steps[:p.before]), whole.steps[p.before:]
	}
	for _, length := range p.pauses {
		s.rest()
		s.pause(length)
	}
	s.breakAt(p, phase)
}

func (s *script) breakAt(p point, phase string) {
	breakpoint := &step.Breakpoint{Worker: scenario.Names{text(p.Worker)}, Event: text(p.event), Phase: phase}
	if p.nth > 1 || s.job.database != "" && p.event == history.CommitName { // it may be in any of several databases
		breakpoint.Nth = p.nth
	}
	s.add("breakpoint", breakpoint)
}

// startOf returns the step that has started a worker.
func (s *script) startOf(worker string) step.Start {
	at := slices.IndexFunc(s.steps, func(each scenario.Step) bool {
		return each.Kind == "start" && nameOf(each.Action.(*step.Start)) == worker
	})
	return *s.steps[at].Action.(*step.Start)
}

// dropLastRest removes a wait before settle, which begins with one.
func (s *script) dropLastRest() {
	if last := len(s.steps) - 1; s.steps[last].Kind == "wait" {
		s.steps = s.steps[:last]
	}
}

// settle adds what is left of the job, and lets a day pass.
func (s *script) settle() {
	s.addAll(s.later)
	s.later = nil
	s.dropLastRest()
	settle := &step.Settle{Once: s.job.once, Thorough: s.thorough, Until: s.until}
	for _, worker := range s.job.workers {
		settle.Worker = append(settle.Worker, text(nameOf(worker)))
	}
	settle.Worker, s.extra = append(settle.Worker, s.extra...), nil
	s.add("settle", settle)
}

// checksOf returns a check for each expectation.
func checksOf(all []judge.Expectation) (checks []scenario.Step) {
	for _, each := range all {
		check := &step.Check{}
		if each.Replays {
			checks = append(checks, journalCheck(each.Group, "acceptances", each.Count))
			continue
		}
		check.Expired = each.Expired
		check.Effects, check.Count = text(each.Group), &scenario.Count{Amount: scenario.Amount{Min: int64(each.Count)}}
		if !each.OrMore {
			check.Count.Max = &check.Count.Min
		}
		for _, name := range sortedKeys(each.With) {
			check.With.Set(name, each.With[name])
		}
		checks = append(checks, scenario.Step{Kind: "check", Action: check})
	}
	return checks
}

// journalCheck checks one of the counts of a call's journal.
func journalCheck(call, counted string, count int) scenario.Step {
	check := &step.Check{}
	check.Journal, check.Count = text(call), &scenario.Count{ByName: &yaml.Map[scenario.Amount]{}}
	check.Count.ByName.Set(counted, scenario.Amount{Min: int64(count), Max: new(int64(count))})
	return scenario.Step{Kind: "check", Action: check}
}

// endingCheck checks that a worker's last start ends as in the baseline.
func endingCheck(clean history.History, worker string) scenario.Step {
	check := &step.Check{Title: worker + " runs until the test ends it"}
	check.Worker, check.Ended = scenario.Names{text(worker)}, &scenario.Ended{Signal: "KILL"}
	if slices.ContainsFunc(clean.Workers, func(w history.Worker) bool { return w.Worker == worker && w.Succeeded() }) {
		check.Title, check.Ended = "", &scenario.Ended{Exit: new(0)}
	}
	return scenario.Step{Kind: "check", Action: check}
}

// outcomesCheck checks that the job's requests end as in the baseline.
func outcomesCheck(clean history.History) scenario.Step {
	var outcomes []yaml.Value
	for _, each := range clean.Sendings(func(id history.WorkerID) bool { return id.Worker == jobProgram }) {
		outcomes = append(outcomes, yaml.Value{Data: each.Outcome()})
	}
	check := &step.Check{}
	check.Requests, check.Field, check.Column = text(jobProgram), "outcome", &outcomes
	return scenario.Step{Kind: "check", Action: check}
}

// errorChecks checks that no request of a run's clients gets a 5xx.
func errorChecks(h history.History) (checks []scenario.Step) {
	for _, client := range []string{jobProgram, secondOf(jobProgram)} {
		var errors []yaml.Value
		for range h.Sendings(func(id history.WorkerID) bool { return id.Worker == client }) {
			errors = append(errors, yaml.Value{Data: int64(0)})
		}
		check := &step.Check{}
		if check.Requests, check.Field, check.Column = text(client), "errors", &errors; len(errors) > 0 {
			checks = append(checks, scenario.Step{Kind: "check", Action: check})
		}
	}
	return checks
}

// patience is how much virtual time may pass while a breakpoint waits. Longer waits of the baseline are pauses before
// it.
const patience = 5 * time.Minute

// scenarioOf returns a scenario with the steps that write adds, and a day for the workers to finish.
func (t *trial) scenarioOf(write func(*script)) *scenario.Scenario {
	s := &script{job: t.job}
	if t.system.loaded().Databases.Len() < 2 {
		s.job.database = ""
	}
	write(s)
	s.settle()
	result := &scenario.Scenario{
		ID: text("tried"), Title: "what is left", Deadline: t.limits.Deadline, Patience: patience, Steps: s.steps,
	}
	if t.Scenario != nil {
		result.Clock, result.Services = t.Scenario.ClockOf(), t.Scenario.Services
	}
	if result.Clock.Start.IsZero() {
		result.Clock.Start = t.date
	}
	return result
}
