package step

import (
	"context"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Run runs a program until it ends. It fails if the exit status is not in Exit, or a string of Prints is missing.
type Run struct {
	At      yaml.Position        `key:"-"`
	Program yaml.Text            `key:"program,required" doc:"A program of the system."`
	As      scenario.Names       `key:"as" doc:"The worker's name, or several. Default: the program's name."`
	Args    yaml.Map[yaml.Value] `key:"args" doc:"Arguments of the program."`
	Prints  scenario.Strings     `key:"prints" doc:"Substrings that the program must print."`
	Exit    ExitStatuses         `key:"exit" doc:"The expected exit status, or a list of those allowed. Default: 0."`
	Client
}

// Traits returns the step's properties.
func (*Run) Traits() scenario.Traits {
	return scenario.NeedsProgress | scenario.GivesWork | scenario.Untraced
}

// Doc returns the step's description for the language reference.
func (*Run) Doc() string { return "Run a program until it exits." }

// Plan marks the workers as ended.
func (s *Run) Plan(p *scenario.Plan) {
	p.MarkStarted(s.At, s.Program, s.As, s.Args, false)
	workers := s.As.Or(s.Program)
	s.Exit.plan(p, s.At, workers)
	s.plan(p)
	if len(s.Prints) > 0 {
		p.ExpectOutput(workers)
		p.CountCheck(true)
	}
}

// Do runs the program, once for each worker.
func (s *Run) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	s.configure(fx, s.As.Or(s.Program))
	started, err := fx.Launch(ctx, s.Program.Value, s.As.Or(s.Program).Values(), s.Args, false)
	if err != nil {
		return nil, err
	}
	for _, worker := range started { // each may end while the step waits for another
		expectExit(worker, s.Exit)
	}
	var entries []report.Entry
	for _, worker := range started {
		failures, err := checkExit(ctx, fx, worker, s.Exit, s.At)
		entries = append(entries, failures...)
		if err != nil {
			return entries, err
		}
		for _, text := range s.Prints {
			entries = append(entries, checkEntry(checkPrinted(worker, text), s.At, worker.LastLines()))
		}
	}
	return entries, nil
}
