package step

import (
	"context"

	"golang.org/x/sync/errgroup"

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
	names := as.Or(program).Values()
	started := make([]*run.Worker, len(names))
	group, ctx := errgroup.WithContext(ctx)
	for i, name := range names {
		group.Go(func() (err error) {
			started[i], err = fx.Launch(ctx, program.Value, name, args)
			return err
		})
	}
	return started, group.Wait()
}
