package planner

import (
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Workload is what a fault is injected into: a job of `try`, or the steps of a searching scenario. Its methods append
// to the script that it belongs to.
type Workload interface {
	// Open appends the steps that start the workers and give them their work. It may leave some in Script.Later.
	Open()
	// InsertFirst inserts a step where the work that gets faults begins, after any preparation.
	InsertFirst(kind string, action scenario.Action)
	// Settle appends Script.Later, and then the given step, for all the workers that must keep running.
	Settle(*step.Settle)
	// Workers returns the start steps of the programs under test.
	Workers() []*step.Start
	// ClientOf returns the name of the worker that sends the request that caused p. It is empty for a `send` step.
	ClientOf(p Point) yaml.Text
	// Disconnect kills a client that waits for a response.
	Disconnect(client yaml.Text)
	// Dismiss kills a client, which is not restarted.
	Dismiss(client string)
	// Restart starts a killed worker again, unless a later step does.
	Restart(worker string)
	// RunCronJobs runs the workers that exit on their own once more, unless a supervisor does.
	RunCronJobs()
	// SecondOf returns an unused name for a second instance of a worker. StartSecond starts that instance.
	SecondOf(worker string) scenario.Names
	StartSecond(worker string)
}

// Script builds the list of steps for a generated scenario.
type Script struct {
	Workload Workload
	Steps    []scenario.Step
	Later    []scenario.Step // the workload's remaining steps, to be added after the fault
	Options  RunOptions
	SlowFor  time.Duration // how long a confirmation run holds a reply: see outliveLease
	// ShortensHolds is true if a run in which a hold causes a timeout is repeated with ShorterHold as its length.
	ShortensHolds bool
	ShorterHold   time.Duration
}

func text(value string) yaml.Text { return yaml.Text{Value: value} }

// openAfter appends the steps of the workload, with an extra step, such as declining the card, just before its work.
func (s *Script) openAfter(kind string, action scenario.Action) {
	s.Workload.Open()
	s.Workload.InsertFirst(kind, action)
}

// NameOf returns the name of the worker that a step starts.
func NameOf(start *step.Start) string { return start.As.Or(start.Program)[0].Value }

// Add appends a step with a copy of action.
func (s *Script) Add(kind string, action scenario.Action) {
	s.Steps = append(s.Steps, scenario.Step{Kind: kind, Action: action}.Clone())
}

// AddAll appends a copy of each step.
func (s *Script) AddAll(steps []scenario.Step) {
	for _, each := range steps {
		s.Steps = append(s.Steps, each.Clone())
	}
}

// AwaitQuiescence appends a step that waits until the workers are quiescent, unless the last step is already a wait.
func (s *Script) AwaitQuiescence() {
	if last := len(s.Steps) - 1; last < 0 || s.Steps[last].Kind != "wait" || s.Steps[last].IsOfWorkload {
		s.Add("wait", &step.Wait{Rest: true, Quiet: step.FirstQuiet})
	}
}

// Pause appends a step that moves the clock in one jump.
func (s *Script) Pause(length time.Duration) {
	s.Add("advance", &step.Advance{By: length, Pause: true})
}

// Mark appends a step that names the present moment.
func (s *Script) Mark(name string) { s.Add(history.MarkStep, &step.Mark{As: text(name)}) }

// RunOptions modifies a fault's steps for a follow-up run, when the first run may have hidden a bug.
type RunOptions struct {
	// Prompt restarts a killed program immediately, so that retried requests do not arrive too late to be accepted.
	Prompt bool
	// Paused suspends the held worker during a race, so that the second worker takes the second job.
	Paused bool
	// SecondServer sends the concurrent request to a second instance of the held server.
	SecondServer bool `json:",omitempty"`
	// Brief holds the worker in a race only for BriefWait. It is used if the worker timed out during a longer hold.
	Brief bool
}

// WaitBriefly adds a step that lets the programs finish all work that is not blocked by the held event.
func (s *Script) WaitBriefly() { s.Add("wait", &step.Wait{Rest: true, Quiet: BriefWait}) }

// Drain adds a step that waits for in-flight operations, so that the next step does not race with them.
func (s *Script) Drain() { s.Add("wait", &step.Wait{Rest: true, Quiet: step.BriefQuiet}) }

// LetOthersRun adds a step that waits until the other workers have polled for work again. The wait is too short for a
// lease to expire, but a client with a short timeout may give up: see RunOptions.Brief.
func (s *Script) LetOthersRun() {
	if s.Options.Brief {
		s.WaitBriefly()
	} else {
		s.Add("wait", &step.Wait{Rest: true})
	}
}

// Webhooks appends a step that acts on the webhooks, such as step.Repeat.
func (s *Script) Webhooks(do string) { s.Add("webhooks", &step.Webhooks{Action: do}) }
