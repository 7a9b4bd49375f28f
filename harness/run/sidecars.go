package run

import (
	"context"
	"fmt"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/clock"
	"lostreply/harness/scenario/yaml"
)

// StartSidecars starts the sidecars, and returns when all are ready. The context that it returns ends if a sidecar
// ends.
func (fx *Fixture) StartSidecars(ctx context.Context) (context.Context, error) {
	starting, cancel := clock.WithDeadline(ctx, fx.scenario.StepTimeout())
	defer cancel()
	group, starting := errgroup.WithContext(starting)
	for _, program := range fx.system.Programs.Entries {
		if program.Value.Sidecar {
			group.Go(func() error {
				_, err := fx.Launch(starting, program.Name, program.Name, yaml.Map[yaml.Value]{})
				return err
			})
		}
	}
	err := group.Wait()
	ctx, abort := context.WithCancelCause(ctx)
	context.AfterFunc(fx.context, func() { abort(nil) }) // frees the context's resources after TearDown
	for _, sidecar := range fx.sidecars {
		go func() {
			<-sidecar.group.LeaderEnded()
			abort(fx.SidecarError())
		}()
	}
	return ctx, err
}

// SidecarError returns an Inconclusive if a sidecar has ended: the rest of the run proves nothing. It returns nil while
// all run.
func (fx *Fixture) SidecarError() error {
	for _, sidecar := range fx.sidecars {
		if sidecar.group.LeaderHasEnded() {
			<-sidecar.group.LeaderEnded() // before that, its exit status is not known
			return Inconclusive{Hints: sidecar.LastLines(), Reason: fmt.Sprintf(
				"sidecar %s ended in the middle of the scenario (%s)", sidecar.Name, sidecar.Ending())}
		}
	}
	return nil
}
