package step

import (
	"context"

	"lostreply/harness/fault"
	"lostreply/harness/fixture"
	"lostreply/harness/scenario"
)

// skippedFault names a kind of step that this test build skips, while it reports the step as done. It is empty in normal
// builds. To make a test build: `go build -ldflags "-X lostreply/harness/step.skippedFault=kill"`. A scenario that passes
// with it does not notice whether its fault happened.
var skippedFault string

// skipFault only releases the events that the step would have acted on.
func skipFault(ctx context.Context, fx *fixture.Fixture, action scenario.Action) error {
	switch step := action.(type) {
	case *Kill, *Stop:
		worker, err := fx.Worker(step.(WithWorker).TargetWorker())
		if err != nil {
			return err
		}
		return worker.ReleaseAll(ctx)
	case WithHeldEvent:
		if breakpoint := step.Held(); breakpoint != nil {
			return fx.Apply(ctx, breakpoint, fault.Release())
		}
	}
	return nil
}
