package step

import (
	"context"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/yaml"
)

// launch starts a worker for each name, all at once. Without names, the only worker has the program's name.
func launch(
	ctx context.Context, on *fixture.Fixture, program yaml.Text, as scenario.Names,
	args yaml.Map[yaml.Value],
) ([]*fixture.Worker, error) {
	names := as.Or(program).Values()
	started := make([]*fixture.Worker, len(names))
	group, ctx := errgroup.WithContext(ctx)
	for i, name := range names {
		group.Go(func() (err error) {
			started[i], err = on.Launch(ctx, program.Value, name, args)
			return err
		})
	}
	return started, group.Wait()
}
