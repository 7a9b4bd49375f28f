package step

import (
	"context"
	"slices"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Start starts one or more workers, and does not wait for their end.
type Start struct {
	At      yaml.Position        `key:"-"`
	Program yaml.Text            `key:"program,required" doc:"A program of the system."`
	As      scenario.Names       `key:"as" doc:"The worker's name, or several. Default: the program's name."`
	Args    yaml.Map[yaml.Value] `key:"args" doc:"Arguments of the program."`
	Early   bool                 `key:"early" doc:"Don't wait until the worker is ready, to reach a breakpoint in its start-up."`
	// Rival names a further instance, which starts as soon as the others are idle. The step does not wait until it is ready,
	// as a standby never is. Only a search sets it.
	Rival yaml.Text
	// RivalServes makes the step wait until the rival is ready. Only a search sets it.
	RivalServes bool
	Client
}

// Traits returns the step's properties.
func (*Start) Traits() scenario.Traits { return scenario.NeedsProgress | scenario.Untraced }

// Doc returns the step's description for the language reference.
func (*Start) Doc() string { return "Start a program in the background." }

// Plan marks the workers as running.
func (s *Start) Plan(p *scenario.Plan) {
	s.plan(p)
	p.MarkStarted(s.At, s.Program, s.withRival(), s.Args, true)
}

// withRival returns the names of all workers that the step starts.
func (s *Start) withRival() scenario.Names {
	if s.Rival.Value == "" {
		return s.As.Or(s.Program)
	}
	return append(slices.Clip(s.As.Or(s.Program)), s.Rival)
}

// Do starts the workers.
func (s *Start) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	s.configure(fx, s.withRival())
	workers, err := fx.Launch(ctx, s.Program.Value, s.As.Or(s.Program).Values(), s.Args, true)
	if err != nil {
		return nil, err
	}
	if s.RivalServes { // two instances that migrate a database at once may collide
		if err := fixture.AwaitReady(ctx, workers); err != nil {
			return nil, err
		}
	}
	if s.Rival.Value != "" {
		if err := fx.LaunchRival(ctx, s.Program.Value, s.Rival.Value, s.Args, s.RivalServes); err != nil {
			return nil, err
		}
	}
	if s.Early {
		return nil, nil
	}
	return nil, fixture.AwaitReady(ctx, workers)
}
