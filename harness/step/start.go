package step

import (
	"context"

	"lostreply/harness/report"
	"lostreply/harness/run"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Start starts one or more workers, and does not wait for their end.
type Start struct {
	At      yaml.Position        `key:"-"`
	Program yaml.Text            `key:"program,required" doc:"A program of the system."`
	As      scenario.Names       `key:"as" doc:"The worker's name, or several. Default: the program's name."`
	Args    yaml.Map[yaml.Value] `key:"args" doc:"Arguments of the program."`
}

// Doc is the step's line in the reference.
func (*Start) Doc() string { return "Start a program and go on while it runs." }

// Plan marks the workers as running.
func (s *Start) Plan(p *scenario.Plan) { p.MarkStarted(s.At, s.Program, s.As, s.Args, true) }

// Do starts the workers.
func (s *Start) Do(ctx context.Context, fx *run.Fixture) ([]report.Entry, error) {
	_, err := launch(ctx, fx, s.Program, s.As, s.Args)
	return nil, err
}

// launch starts a worker for each name, all at once. Without names, the only worker has the program's name.
func launch(
	ctx context.Context, fx *run.Fixture, program yaml.Text, as scenario.Names,
	args yaml.Map[yaml.Value],
) ([]*run.Worker, error) {
	return fx.Launch(ctx, program.Value, as.Or(program).Values(), args)
}
