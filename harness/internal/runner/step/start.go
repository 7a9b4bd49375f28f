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
	At        yaml.Position        `key:"-"`
	Program   yaml.Text            `key:"program,required" doc:"A program of the system."`
	As        scenario.Names       `key:"as" doc:"The worker's name, or several. Default: the program's name."`
	Args      yaml.Map[yaml.Value] `key:"args" doc:"Arguments of the program."`
	Early     bool                 `key:"early" doc:"Don't wait until the worker is ready, to reach a breakpoint in its start-up."`
	Preferred bool                 `key:"preferred" doc:"Route further connections and webhooks to this instance, as a load balancer may. Default: to the oldest."`
	Rival     yaml.Text            `key:"rival" doc:"The name of a further instance, which starts as soon as the others are idle. The step does not wait until it is ready, as a standby never is."`
	Client
}

// Traits returns the step's properties.
func (*Start) Traits() scenario.Traits { return scenario.NeedsProgress | scenario.Untraced }

// Doc returns the step's description for the language reference.
func (*Start) Doc() string { return "Start a program in the background." }

// StoryText says that further requests go to this instance. Any other start needs no text.
func (s *Start) StoryText() string {
	if s.Preferred {
		return "a second instance of " + s.Program.Value + " starts, and gets the next request"
	}
	return ""
}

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
	if err == nil && s.Rival.Value != "" {
		err = fx.LaunchRival(ctx, s.Program.Value, s.Rival.Value, s.Args)
	}
	if err == nil && !s.Early {
		err = fixture.AwaitReady(ctx, workers)
	}
	if err == nil && s.Preferred {
		workers[0].Prefer()
	}
	return nil, err
}
